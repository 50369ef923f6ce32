# podman build -t fowtio .
# podman run --rm -v "$PWD:/work" fowtio run main.fst
FROM docker.io/library/python:3.14-slim

# gcc builds FMUs (fowtio fmu)
RUN apt-get update \
    && apt-get install -y --no-install-recommends gcc libc6-dev \
    && rm -rf /var/lib/apt/lists/*

COPY pyproject.toml README.md LICENSE NOTICE.md /source/
COPY fowtio /source/fowtio
COPY model /source/model
COPY templates /source/templates
COPY validation /source/validation
RUN pip install --no-cache-dir /source && rm -rf /source

# One run compiles the inner loops into the installation, so that no container does so again.
RUN fowtio init /example \
    && FOWTIO_CACHE=/example/cache fowtio run /example/oc4_operating.fowt -o /example/results \
    && rm -rf /example \
    && mkdir --mode 1777 /var/cache/fowtio
ENV FOWTIO_CACHE=/var/cache/fowtio

WORKDIR /work
ENTRYPOINT ["fowtio"]
