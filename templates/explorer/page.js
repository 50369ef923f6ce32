"use strict";
const DESIGNS = DATA.designs, COLOURS = ["first", "second"];
const at = (id) => document.getElementById(id);
const escaped = (text) => String(text).replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);  // for text from input files
DESIGNS.forEach(prepare);

// ---------------------------------------------------------------- what the person chose
const SLIDERS = {
  height: (v) => `${+v.toFixed(2)} m`, period: (v) => `${+v.toFixed(2)} s`, gamma: (v) => `${+v.toFixed(2)}`,
  heading: (v) => `${+v.toFixed(1)}°`, speed: (v) => `${+v.toFixed(2)} m/s`, turbulence: (v) => `${+(100 * v).toFixed(1)} %`,
};
const named = (d, name) => results[d].find((channel) => channel.name === name);
// Two designs can have different load cases of one name.
const CASES = DESIGNS[0].points.map(({ name }, n, all) => (all.findIndex((point) => point.name === name) < n ? `${name} (${n + 1})` : name));
const FROM_INDEX = new URLSearchParams(location.search).has("index");
let chosen = 0, points = [], positions = [], position = null, solved = [], operating = [], results = [];
let chosenMode = "", offered = null; // the name of a mode, and the position to which "Go there" leads

function chooseCase(index, sliders = {}) {
  at("case").value = index;
  points = DESIGNS.map((design) => design.points[index]);
  positions = points.flatMap((point) => [point, ...point.solved].map((s) => s.position));
  moveTo((points.map((point) => solvedAt(point, { ...point.position, ...sliders })).find(Boolean) ?? points[0]).position);
}

const sliderValue = (name, v) => (v === points[0].position[name] && points[0].labels[name]) || SLIDERS[name](v);

function moveSlider(name) { // no slider moves another; if the wanted stop needs that, the person decides
  const wanted = stops(positions, name)[at(name).value];
  moveTo(slid(positions, position, name, wanted));
  if (position[name] === wanted) return;
  offered = moved(positions, position, name, wanted);
  const words = (key) => `${at(key).parentElement.firstChild.textContent.trim().toLowerCase()} ${sliderValue(key, offered[key])}`;
  const others = Object.keys(offered).filter((key) => key !== name && offered[key] !== position[key]);
  at("status").textContent = `The ${words(name)} is not solved with the other values. The nearest solution has ${others.map(words).join(", ")}.`;
  at("jump").hidden = false;
}

function chooseChannel(index) {
  chosen = index;
  at("channel").value = index;
  at("rows").rows[index].querySelector("input").checked = true;
  showPlots();
}

function writeAddress() {
  const name = CASES[at("case").value], own = (key) => position[key] === points[0].position[key];
  const address = new URLSearchParams([["case", name], ...Object.entries(position).filter(([key]) => !own(key)), ["channel", DATA.channels[chosen].name]]);
  if (chosenMode) address.set("mode", chosenMode);
  if (location.protocol !== "about:") history.replaceState(null, "", `#${address}`); // a frame without address has none
  if (at("report")) at("report").search = new URLSearchParams({ ...(FROM_INDEX && { index: "" }), case: name });
}

function followAddress() {
  const address = new URLSearchParams(location.hash.slice(1)), index = CASES.indexOf(address.get("case"));
  const sliders = Object.fromEntries(Object.keys(SLIDERS).filter((name) => address.has(name)).map((name) => [name, Number(address.get(name))]));
  chosen = Math.max(DATA.channels.findIndex((channel) => channel.name === address.get("channel")), 0);
  chosenMode = address.get("mode") ?? "";
  chooseCase(index < 0 ? DATA.start : index, sliders);
  if (Object.entries(sliders).some(([name, v]) => position[name] !== v)) at("status").textContent = "The sea and wind of this address are not solved, so the load case is shown.";
}

function showControls() {
  for (const name of Object.keys(SLIDERS)) {
    const values = name in position ? stops(positions, name) : [];
    at(name).parentElement.hidden = values.length < 2; // the description gives a value that cannot change
    if (!values.length) continue;
    Object.assign(at(name), { max: values.length - 1, value: values.indexOf(position[name]) });
    at(name).ariaValueText = at(`${name}-value`).textContent = sliderValue(name, position[name]);
  }
  for (const group of document.querySelectorAll("fieldset")) group.hidden = !group.querySelector("label:not([hidden])");
  at("restore").hidden = !document.querySelector("fieldset:not([hidden])");
  at("description").textContent = (solved.find(Boolean) ?? points[0]).description;
  at("jump").hidden = true;
  at("status").textContent = DESIGNS.map((design, d) => (solved[d] ? "" : `${design.title} has no solution here.`)).join(" ").trim();
  const alerts = new Set(DESIGNS.flatMap((design, d) => [...(solved[d]?.alerts ?? []), ...points[d].omitted]));
  at("alerts").hidden = !alerts.size;
  at("alerts").firstElementChild.textContent = `Alerts (${alerts.size})`;
  at("alerts").lastElementChild.replaceChildren(...[...alerts].map((textContent) => Object.assign(document.createElement("li"), { textContent })));
}

function moveTo(next) {
  position = next;
  solved = points.map((point) => solvedAt(point, position));
  operating = DESIGNS.map((design, d) => design.operating[solved[d]?.operating]);
  results = DESIGNS.map((design, d) => respond(design, points[d], position));
  showControls();
  showTable();
  chooseChannel(chosen);
  showModes();
  prepareMotion();
  writeAddress();
}

// ---------------------------------------------------------------- table
function figure(value) {
  const size = Math.abs(value);
  if (size < 0.1) return size < 1e-6 ? "0" : (size < 1e-3 ? value.toExponential(1) : value.toPrecision(3)).replaceAll("-", "−");
  return value.toFixed(size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3).replace("-", "−").replace(/\B(?=(\d{3})+(?!\d))/g, size >= 1000 ? " " : "");
}

function makeTable() {
  at("rows").innerHTML = DATA.channels.map((channel, c) =>
    `<tr><td><label><input type="radio" name="channel" value="${c}">${escaped(channel.label)}</label></td><td>${escaped(channel.unit[0])}</td>` +
    `${"<td></td>".repeat(5)}</tr>`).join("");
  at("channel").append(...DATA.channels.map((channel, c) => new Option(channel.label, c)));
  for (const id of ["rows", "channel"]) at(id).addEventListener("change", (event) => { chooseChannel(Number(event.target.value)); writeAddress(); });
}

function showTable() {
  [...at("rows").rows].forEach((row, c) => {
    const [unit, factor] = DATA.channels[c].unit, load = unit.includes("N");
    row.hidden = at("channel").options[c].hidden = !DESIGNS.some((_, d) => named(d, DATA.channels[c].name));
    ["mean", "std", "maximum", "minimum", "del"].forEach((name, k) => {
      row.cells[k + 2].innerHTML = DESIGNS.map((_, d) => {
        const found = named(d, DATA.channels[c].name);
        const text = found === undefined || (name === "del" && !load) ? "" : figure(found[name] * factor);
        return `<span class="${DESIGNS.length > 1 ? COLOURS[d] : ""}">${text}</span>`;
      }).join("");
    });
  });
}

// ---------------------------------------------------------------- plots
function logTicks(low, high) {
  const out = [];
  for (let p = Math.floor(Math.log10(low)); p <= Math.ceil(Math.log10(high)); p++) for (const m of [1, 2, 5]) out.push(m * 10 ** p);
  return out.filter((v) => v >= low && v <= high);
}

function plot(svg, curves, decades, unit) { // curves: {x, y, name, dashed}
  const reading = svg.nextElementSibling;
  reading.textContent = "";
  svg.onpointermove = svg.onpointerdown = svg.onkeydown = null;
  const width = svg.clientWidth || 600, height = svg.clientHeight || 230, left = 46, bottom = 26, top = 8, right = 8;
  const largest = Math.max(...curves.flatMap((c) => Array.from(c.y)));
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  if (!(largest > 0)) { svg.innerHTML = `<text x="${width / 2}" y="${height / 2}" text-anchor="middle">no response</text>`; return; }
  const slowest = Math.max(...operating.find(Boolean).modes.map((mode) => mode.period));
  const span = [Math.max(curves[0].x[0], 0.3 / slowest), curves[0].x.at(-1)], range = [largest * 10 ** -decades, largest * 1.6];
  const x = (v) => left + (width - left - right) * Math.log(v / span[0]) / Math.log(span[1] / span[0]);
  const y = (v) => height - bottom - (height - bottom - top) * Math.log(Math.max(v / range[0], 1e-3)) / Math.log(range[1] / range[0]);
  let out = `<clipPath id="${svg.id}-frame"><rect x="${left}" y="${top}" width="${width - left - right}" height="${height - bottom - top}"/></clipPath>`;
  const isDecade = (v) => /^1/.test(v.toExponential(0)), crowded = x(2) - x(1) < 34; // pixels for a number such as 0.005
  for (const v of logTicks(...span)) out += `<line class="grid" x1="${x(v)}" x2="${x(v)}" y1="${top}" y2="${height - bottom}"/><text x="${x(v)}" y="${height - 10}" text-anchor="middle">${crowded && !isDecade(v) ? "" : +v.toPrecision(1)}</text>`;
  for (const v of logTicks(...range).filter(isDecade)) out += `<line class="grid" x1="${left}" x2="${width - right}" y1="${y(v)}" y2="${y(v)}"/><text x="${left - 5}" y="${y(v) + 4}" text-anchor="end">${v >= 0.01 && v < 1e4 ? +v.toPrecision(1) : v.toExponential(0)}</text>`;
  for (const curve of curves) {
    let path = "";
    curve.x.forEach((f, n) => { if (f >= span[0] && f <= span[1]) path += `${path ? "L" : "M"}${x(f).toFixed(1)} ${y(curve.y[n]).toFixed(1)}`; });
    out += `<path clip-path="url(#${svg.id}-frame)" class="${curve.name} ${curve.dashed ? "waves" : ""}" d="${path}"/>`;
  }
  svg.innerHTML = `${out}<text x="${width - right}" y="${height - bottom - 4}" text-anchor="end">Hz</text><line class="cursor" y1="${top}" y2="${top}"/>`;

  // Values are read only at solved frequencies. Each design has its own.
  const solid = curves.filter((curve) => !curve.dashed), shown = solid[0].x.filter((f) => f >= span[0]);
  const nearest = (xs, across) => xs.reduce((best, f, n) => (Math.abs(x(f) - across) < Math.abs(x(xs[best]) - across) ? n : best), 0);
  let here = nearest(shown, width / 2);
  function read(index) {
    here = Math.min(Math.max(index, 0), shown.length - 1);
    const across = x(shown[here]);
    for (const [name, v] of Object.entries({ x1: across, x2: across, y2: height - bottom })) svg.lastElementChild.setAttribute(name, v);
    reading.innerHTML = solid.map((curve) => {
      const n = nearest(curve.x, across), f = curve.x[n];
      const digits = (v) => (v < 1e-3 ? v.toExponential(2) : figure(v));
      const size = curve.y[n] < range[0] ? `below ${digits(range[0])}` : digits(curve.y[n]); // small values are stored coarsely
      return `<span class="${curve.name}">${f.toPrecision(4)} Hz, ${(1 / f).toPrecision(4)} s: <b>${size}</b> ${escaped(unit)}</span>`;
    }).join("<br>");
  }
  svg.onpointermove = svg.onpointerdown = (event) => read(nearest(shown, event.clientX - svg.getBoundingClientRect().left));
  svg.onkeydown = (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step) { read(here + step); event.preventDefault(); }
  };
}

function showPlots() {
  const channel = DATA.channels[chosen], [unit, factor] = channel.unit;
  const grouped = /[ /]/.test(unit) ? `(${unit})` : unit, [densityUnit, transferUnit] = [`${grouped}²/Hz`, `${grouped}/m`];
  at("spectrum-unit").textContent = `[${densityUnit}]; dashed: from waves`;
  at("transfer-unit").textContent = `[${transferUnit}]`;
  const curves = (key, scale, extra) => DESIGNS.flatMap((design, d) => {
    const found = named(d, channel.name);
    if (!found) return [];
    const x = Array.from(found.omega, (w) => w / (2 * Math.PI));
    return [{ x, y: found[key].map((v) => v * scale), name: COLOURS[d], ...extra }];
  });
  const density = factor ** 2 * 2 * Math.PI;
  plot(at("spectrum"), [...curves("spectrum", density), ...curves("fromWaves", density, { dashed: true })], 5, densityUnit);
  plot(at("transfer"), curves("transfer", factor), 3.5, transferUnit);
}
