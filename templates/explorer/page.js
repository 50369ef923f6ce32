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
let chosen = 0, points = [], positions = [], position = null, solved = [], operating = [], results = [];

function chooseCase(index, sliders = {}) {
  at("case").value = index;
  points = DESIGNS.map((design) => design.points[index]);
  positions = points.flatMap((point) => [point, ...point.solved].map((s) => s.position));
  position = (points.map((point) => solvedAt(point, sliders)).find(Boolean) ?? points[0]).position;
  update();
}

function moveSlider(name) {
  const before = position;
  position = moved(positions, position, name, stops(positions, name)[at(name).value]);
  update();
  const others = Object.keys(position).filter((key) => key !== name && position[key] !== before[key]);
  const labels = others.map((key) => at(key).parentElement.firstChild.textContent.trim().toLowerCase());
  if (others.length) at("status").textContent += ` Moved to a solved load case: ${labels.join(", ")}.`;
}

function showControls() {
  for (const [name, text] of Object.entries(SLIDERS)) {
    const values = name in position ? stops(positions, name) : [];
    at(name).parentElement.hidden = values.length < 2; // the description gives a value that cannot change
    if (!values.length) continue;
    const own = position[name] === points[0].position[name];
    Object.assign(at(name), { max: values.length - 1, value: values.indexOf(position[name]) });
    at(name).ariaValueText = at(`${name}-value`).textContent = (own && points[0].labels[name]) || text(position[name]);
  }
  for (const group of document.querySelectorAll("fieldset")) group.hidden = !group.querySelector("label:not([hidden])");
  at("restore").hidden = !document.querySelector("fieldset:not([hidden])");
  at("description").textContent = points[0].description;
  at("status").textContent = DESIGNS.map((design, d) => (solved[d] ? "" : `${design.title} has no solution here.`)).join(" ");
  const alerts = new Set(DESIGNS.flatMap((design, d) => [...(solved[d]?.alerts ?? []), ...points[d].omitted]));
  at("alerts").hidden = !alerts.size;
  at("alerts").firstElementChild.textContent = `Alerts (${alerts.size})`;
  at("alerts").lastElementChild.replaceChildren(...[...alerts].map((textContent) => Object.assign(document.createElement("li"), { textContent })));
}

function update() {
  solved = points.map((point) => solvedAt(point, position));
  operating = DESIGNS.map((design, d) => design.operating[solved[d]?.operating]);
  results = DESIGNS.map((design, d) => respond(design, points[d], position));
  showControls();
  showTable();
  showPlots();
  showModes();
  prepareMotion();
  const address = new URLSearchParams({ case: at("case").value, ...position });
  if (location.protocol !== "about:") history.replaceState(null, "", `#${address}`); // a frame without address has none
}

// ---------------------------------------------------------------- table
function figure(value) {
  const size = Math.abs(value);
  if (size < 0.1) return size < 1e-6 ? "0" : (size < 1e-3 ? value.toExponential(1) : value.toPrecision(3)).replaceAll("-", "−");
  return value.toFixed(size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3).replace("-", "−").replace(/\B(?=(\d{3})+(?!\d))/g, size >= 1000 ? " " : "");
}

function makeTable() {
  at("rows").innerHTML = DATA.channels.map((channel, c) =>
    `<tr><td><label><input type="radio" name="channel" value="${c}"${c === chosen ? " checked" : ""}>${escaped(channel.label)}</label></td><td>${escaped(channel.unit[0])}</td>` +
    '<td></td><td></td><td></td><td class="wide"></td><td class="wide"></td></tr>').join("");
  at("rows").addEventListener("change", (event) => { chosen = Number(event.target.value); showPlots(); });
}

function showTable() {
  [...at("rows").rows].forEach((row, c) => {
    const [unit, factor] = DATA.channels[c].unit, load = unit.includes("N");
    row.hidden = !DESIGNS.some((_, d) => named(d, DATA.channels[c].name));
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

function plot(svg, curves, decades) { // curves: {x, y, name, dashed}
  const width = svg.clientWidth || 600, height = svg.clientHeight || 230, left = 46, bottom = 26, top = 8, right = 8;
  const largest = Math.max(...curves.flatMap((c) => Array.from(c.y)));
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  if (!(largest > 0)) { svg.innerHTML = `<text x="${width / 2}" y="${height / 2}" text-anchor="middle">no response</text>`; return; }
  const slowest = Math.max(...operating.find(Boolean).modes.map((mode) => mode.period));
  const span = [Math.max(curves[0].x[0], 0.3 / slowest), curves[0].x.at(-1)], range = [largest * 10 ** -decades, largest * 1.6];
  const x = (v) => left + (width - left - right) * Math.log(v / span[0]) / Math.log(span[1] / span[0]);
  const y = (v) => height - bottom - (height - bottom - top) * Math.log(Math.max(v / range[0], 1e-3)) / Math.log(range[1] / range[0]);
  let out = `<clipPath id="${svg.id}-frame"><rect x="${left}" y="${top}" width="${width - left - right}" height="${height - bottom - top}"/></clipPath>`;
  for (const v of logTicks(...span)) out += `<line class="grid" x1="${x(v)}" x2="${x(v)}" y1="${top}" y2="${height - bottom}"/><text x="${x(v)}" y="${height - 10}" text-anchor="middle">${+v.toPrecision(1)}</text>`;
  for (const v of logTicks(...range).filter((t) => /^1/.test(t.toExponential()))) out += `<line class="grid" x1="${left}" x2="${width - right}" y1="${y(v)}" y2="${y(v)}"/><text x="${left - 5}" y="${y(v) + 4}" text-anchor="end">${v >= 0.01 && v < 1e4 ? +v.toPrecision(1) : v.toExponential(0)}</text>`;
  for (const curve of curves) {
    let path = "";
    curve.x.forEach((f, n) => { if (f >= span[0] && f <= span[1]) path += `${path ? "L" : "M"}${x(f).toFixed(1)} ${y(curve.y[n]).toFixed(1)}`; });
    out += `<path clip-path="url(#${svg.id}-frame)" class="${curve.name} ${curve.dashed ? "waves" : ""}" d="${path}"/>`;
  }
  svg.innerHTML = out + `<text x="${width - right}" y="${height - bottom - 4}" text-anchor="end">Hz</text>`;
  svg.onpointermove = (event) => {
    const f = span[0] * (span[1] / span[0]) ** ((event.offsetX - left) / (width - left - right));
    if (f < span[0] || f > span[1]) return;
    const read = curves.filter((c) => !c.dashed).map((c) => {
      const n = c.x.findIndex((v) => v >= f);
      return n < 0 ? "" : `<span class="${c.name}">${c.y[n].toPrecision(3)}</span>`;
    });
    at("reading").innerHTML = `${f.toPrecision(3)} Hz, ${(1 / f).toPrecision(3)} s: ${read.join(" ")}`;
  };
}

function showPlots() {
  const channel = DATA.channels[chosen], [unit, factor] = channel.unit;
  at("channel").textContent = channel.label;
  at("spectrum-unit").textContent = `[${/[ /]/.test(unit) ? `(${unit})` : unit}²/Hz]; dashed: from waves`;
  at("transfer-unit").textContent = `[${unit}/m]`;
  const curves = (key, scale, extra) => DESIGNS.flatMap((design, d) => {
    const found = named(d, channel.name);
    if (!found) return [];
    const x = Array.from(found.omega, (w) => w / (2 * Math.PI));
    return [{ x, y: found[key].map((v) => v * scale), name: COLOURS[d], ...extra }];
  });
  const density = factor ** 2 * 2 * Math.PI;
  plot(at("spectrum"), [...curves("spectrum", density), ...curves("fromWaves", density, { dashed: true })], 5);
  plot(at("transfer"), curves("transfer", factor), 3.5);
}
