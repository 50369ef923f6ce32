"use strict";
// Charts of a report: values under the pointer, zoom, other axes, legends and enlargement. The curves' paths hold the data.
const WORDS = { Hz: "Frequency [Hz]", "rad/s": "Frequency [rad/s]", s: "Period [s]" };
const TO_HERTZ = { Hz: (v) => v, "rad/s": (v) => v / (2 * Math.PI), s: (v) => 1 / v };
const FROM_HERTZ = { Hz: (f) => f, "rad/s": (f) => 2 * Math.PI * f, s: (f) => 1 / f };
const RANGES = { "rad/s": [0, 2.5], s: [3, 35] };

const escaped = (text) => String(text).replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);  // for text from input files
const part = (a, v) => (a.log ? Math.log(v / a.low) / Math.log(a.high / a.low) : (v - a.low) / (a.high - a.low));
const value = (a, p) => (a.log ? a.low * (a.high / a.low) ** p : a.low + p * (a.high - a.low));
const digits = (v, n = 3) => (v === 0 ? "0" : Math.abs(v) >= 1e6 || Math.abs(v) < 1e-4 ? v.toExponential(n - 1) : String(Number(v.toPrecision(n)))).replace("-", "−");

function axisOf(text) {
  const [kind, low, high, ...label] = text.split(" ");
  return { log: kind === "log", low: Number(low), high: Number(high), label: label.join(" ") };
}

function ticksOf(a, count) {
  const out = [];
  if (a.log) {
    const ratio = a.high / a.low, steps = ratio > 400 ? [1] : ratio > 30 ? [1, 3] : ratio > 3 ? [1, 2, 5] : [1, 1.5, 2, 3, 4, 5, 6, 8];
    for (let e = Math.floor(Math.log10(a.low)); e <= Math.log10(a.high); e++) for (const m of steps) out.push(m * 10 ** e);
    const inside = out.filter((v) => v >= a.low * 0.999 && v <= a.high * 1.001);
    return inside.filter((_, n) => n % Math.ceil(inside.length / (count + 2)) === 0);
  }
  const minimum = 0.9 * (a.high - a.low) / count, power = 10 ** Math.floor(Math.log10(minimum));
  const step = power * [1, 2, 2.5, 5, 10].find((m) => m * power >= minimum);
  for (let n = Math.ceil(a.low / step - 1e-6); n <= a.high / step + 1e-6; n++) out.push(n * step);
  return out;
}

function readPath(path, x, y, width, height) { // data of a curve, pieces separated by null
  const points = [];
  for (const piece of path.getAttribute("d").split("M").slice(1)) {
    let across = 0, up = 0;
    const numbers = piece.split("m")[0].replace("l", " ").split(" ").map(Number);
    for (let n = 0; n < numbers.length; n += 2) {
      across += numbers[n]; up += numbers[n + 1];
      points.push([value(x, across / width), value(y, 1 - up / height)]);
    }
    points.push(null);
  }
  return points;
}

function readPanel(svg) {
  const x = axisOf(svg.dataset.x), unit = Object.keys(WORDS).find((u) => WORDS[u] === x.label);
  const plots = [...svg.querySelectorAll("svg.plot")].map((plot) => {
    const [, , width, height] = plot.getAttribute("viewBox").split(" ").map(Number), y = axisOf(plot.dataset.y);
    const paths = [...plot.querySelectorAll("path")].map((path) => ({
      path, mark: path.classList.contains("mark"), area: path.classList.contains("area"), marker: path.dataset.marker || "", key: path.dataset.key, points: readPath(path, x, y, width, height) }));
    const box = { x: Number(plot.getAttribute("x")), y: Number(plot.getAttribute("y")), width: width / 100, height: height / 100 };
    return { y, shown: y, box, paths, axes: plot.previousElementSibling };
  });
  return { svg, x, shown: x, unit, shownUnit: unit, plots };
}

function convert(panel, v) { // from the panel's own unit to the one shown
  return panel.unit === panel.shownUnit ? v : FROM_HERTZ[panel.shownUnit](TO_HERTZ[panel.unit](v));
}

function drawPanel(panel) {
  const x = panel.shown;
  panel.plots.forEach((plot, number) => {
    const { box } = plot, last = number === panel.plots.length - 1;
    const visible = plot.paths.filter((c) => !c.mark).flatMap((c) => c.points.filter((p) => p && part(x, convert(panel, p[0])) >= 0 && part(x, convert(panel, p[0])) <= 1).map((p) => p[1]));
    const y = (plot.shown = limits(plot.y, visible, panel.linear, panel.changed));
    let lines = "", texts = "", taken = -Infinity;  // the right end of the last text on the x axis
    const text = (a, b, words, anchor) => { texts += `<text x="${a}" y="${b}" text-anchor="${anchor}" fill="var(--c-222222)">${escaped(words)}</text>`; };
    for (const v of ticksOf(x, Math.max(6, Math.floor(box.width / 80)))) {
      const across = box.x + box.width * part(x, v);
      lines += `M${across} ${box.y}v${box.height}`;
      const words = digits(v, 4), right = panel.svg.viewBox.baseVal.width, edge = across > right - 3 * words.length;
      const length = 6.4 * words.length, start = edge ? right - length : across - length / 2;
      if (!last || start < taken + 6) continue;
      text(start, box.y + box.height + 13, words, "start");
      taken = start + length;
    }
    for (const v of plot.y.high === 190 ? [-180, 0, 180] : ticksOf(y, box.height > 90 ? Math.max(5, Math.floor(box.height / 45)) : 2)) {
      const up = box.y + box.height * (1 - part(y, v));
      lines += `M${box.x} ${up}h${box.width}`;
      text(box.x - 4, up + 3.5, digits(v, 4), "end");
    }
    if (last) text(box.x + box.width / 2, box.y + box.height + 27, WORDS[panel.shownUnit] || panel.x.label, "middle");
    plot.axes.innerHTML = `<path d="${lines}" stroke="var(--c-e6e8eb)" stroke-width="0.8"/>${texts}`;
    for (const curve of plot.paths) curve.path.setAttribute("d", curvePath(panel, curve, x, y, box));
  });
}

function limits(y, visible, linear, changed) { // of the y axis for the values shown
  if (!changed || !visible.length || y.high === 190) return y;
  const low = Math.min(...visible), high = Math.max(...visible);
  if (y.log && !linear) return { log: true, low: Math.max(low / 1.3, high * y.low / y.high), high: high * 1.5 };
  if (!y.log && (y.low > 0 || y.high < 0)) { // the axis does not include zero
    const margin = 0.06 * (high - low || y.high - y.low);
    return { log: false, low: low - margin, high: high + margin };
  }
  const room = 0.06 * (Math.max(high, 0) - Math.min(low, 0) || 1);
  return { log: false, low: low < 0 ? low - room : 0, high: Math.max(high, 0) + room };
}

function curvePath(panel, curve, x, y, box) {
  let out = "", open = false;
  for (const point of curve.points) {
    if (!point) { open = false; continue; }
    const across = 100 * box.width * part(x, convert(panel, point[0])), up = 100 * box.height * (1 - part(y, point[1]));
    if (curve.mark) return `M${across} 0V${100 * box.height}`;
    if (!Number.isFinite(across) || !Number.isFinite(up)) { open = false; continue; }
    out += `${open ? "L" : "M"}${across.toFixed(0)} ${Math.max(Math.min(up, 1e6), -1e6).toFixed(0)}${curve.marker}`;
    open = !curve.marker;
  }
  return out;
}

function interpolate(panel, plot, curve, at) { // values of a curve at x; a closed curve has several
  const found = [];
  for (let n = 1; n < curve.points.length; n++) {
    const [a, b] = [curve.points[n - 1], curve.points[n]];
    if (!a || !b) continue;
    const [first, second] = [convert(panel, a[0]), convert(panel, b[0])];
    if ((at - first) * (at - second) > 0 || first === second) continue;
    const fraction = (at - first) / (second - first);
    found.push(plot.y.log ? a[1] * (b[1] / a[1]) ** fraction : a[1] + fraction * (b[1] - a[1]));
  }
  return found;
}

function makeChart(chart) {
  const panels = [...chart.querySelectorAll("svg.panel")].map(readPanel);
  const names = [...chart.querySelectorAll(".legend span")].map((span) => span.textContent);
  const swatches = [...chart.querySelectorAll(".legend svg")].map((svg) => svg.outerHTML);
  const tip = document.createElement("div"), tools = document.createElement("div");
  tip.className = "tip"; tip.hidden = true; tools.className = "tools";
  chart.append(tip);
  chart.prepend(tools);
  const state = { unit: panels[0].unit, linear: false, range: null };

  function redraw() {
    for (const panel of panels) {
      panel.shownUnit = state.unit;
      panel.linear = state.linear;
      const range = state.range?.axis === panel.svg.dataset.x ? state.range : null; // panels with the same axis zoom together
      panel.changed = state.linear || range || state.unit !== panel.unit;
      const own = state.unit === panel.unit, [low, high] = own ? [panel.x.low, panel.x.high] : RANGES[state.unit] || [panel.x, panel.x].map((a, n) => convert(panel, n ? a.high : a.low));
      panel.shown = { log: own ? panel.x.log : state.unit === "Hz", low, high, ...range };
      if (panel.shown.log && panel.shown.low <= 0) panel.shown.low = panel.shown.high / 300;
      drawPanel(panel);
    }
    reset.hidden = !state.range;
  }

  function select(label, options, change) {
    const box = document.createElement("label"), menu = document.createElement("select");
    box.append(`${label} `, menu);
    for (const [key, words] of options) menu.append(new Option(words, key));
    menu.addEventListener("change", () => { change(menu.value); redraw(); });
    tools.append(box);
    return menu;
  }

  if (state.unit) {
    select("over", [["Hz", "Hz"], ["rad/s", "rad/s"], ["s", "period"]], (unit) => { state.unit = unit; state.range = null; }).value = state.unit;
  }
  if (panels.some((p) => p.plots.some((plot) => plot.y.log))) {
    select("scale", [["log", "automatic"], ["linear", "linear"]], (scale) => { state.linear = scale === "linear"; });
  }
  const reset = document.createElement("button");
  Object.assign(reset, { type: "button", textContent: "Whole range", hidden: true });
  reset.addEventListener("click", () => { state.range = null; redraw(); });
  tools.append(reset);

  const place = (panel, event) => { // 0 to 1 along the x axis
    const frame = panel.svg.getBoundingClientRect(), scale = frame.width / panel.svg.viewBox.baseVal.width, { box } = panel.plots[0];
    return Math.min(Math.max(((event.clientX - frame.left) / scale - box.x) / box.width, 0), 1);
  };

  function show(panel, p, from = null) {
    const at = value(panel.shown, p), unit = panel.shownUnit, [title] = [panel.svg.querySelector(".title").textContent];
    const words = unit === "s" ? `${digits(at)} s` : unit ? `${digits(at)} ${unit}, ${digits(1 / TO_HERTZ[unit](at))} s` : `${panel.x.label.split(" [")[0]} ${digits(at, 5)}`;
    const rows = panel.plots.map((plot) => plot.paths.filter((c) => !c.mark && !c.marker && !c.area && !c.path.classList.contains("off")).map((curve) => {
      const found = [...new Set(interpolate(panel, plot, curve, at).map((v) => digits(v)))].join(", ");
      return !found ? "" : `<div>${swatches[curve.key] || ""}<b>${found}</b> ${plot.y.high === 190 ? "°" : ""} ${curve.key ? escaped(names[curve.key]) : ""}</div>`;
    }).join("")).join("");
    tip.innerHTML = `<div class="where">${escaped(title)} at ${escaped(words)}</div>${rows}`;
    tip.hidden = false;
    for (const other of panels) if (other.svg.dataset.x === panel.svg.dataset.x) cross(other, p, from);
    const frame = panel.svg.getBoundingClientRect(), home = chart.getBoundingClientRect();
    const left = frame.left - home.left + (p < 0.5 ? frame.width * (0.2 + 0.75 * p) + 14 : frame.width * (0.14 + 0.8 * p) - tip.offsetWidth - 14);
    tip.style.left = `${Math.min(Math.max(left, 0), Math.max(home.width - tip.offsetWidth, 0))}px`;
    tip.style.top = `${frame.top - home.top + 26}px`;
  }

  function cross(panel, p, from) { // vertical line, and the range that is being chosen
    let line = panel.svg.querySelector(".cross");
    if (!line) {
      line = document.createElementNS("http://www.w3.org/2000/svg", "path");
      line.setAttribute("class", "cross");
      panel.svg.append(line);
    }
    const { box } = panel.plots[0], end = panel.plots[panel.plots.length - 1].box, x = box.x + p * box.width, height = end.y + end.height - box.y;
    line.setAttribute("d", from === null ? `M${x} ${box.y}v${height}` : `M${x} ${box.y}v${height}H${box.x + from * box.width}v${-height}z`);
  }

  function hide() {
    tip.hidden = true;
    chart.querySelectorAll(".cross").forEach((line) => line.remove());
  }

  function zoom(panel, a, b) {
    const [low, high] = [value(panel.shown, Math.min(a, b)), value(panel.shown, Math.max(a, b))];
    state.range = { low, high, axis: panel.svg.dataset.x };
    hide();
    redraw();
  }

  for (const panel of panels) {
    let from = null, here = 0.5;
    panel.svg.tabIndex = 0;
    panel.svg.addEventListener("pointerdown", (event) => { if (event.pointerType === "mouse") { from = place(panel, event); panel.svg.setPointerCapture(event.pointerId); } });
    panel.svg.addEventListener("pointermove", (event) => { here = place(panel, event); show(panel, here, from); });
    panel.svg.addEventListener("pointerup", (event) => {
      const to = place(panel, event), start = from;
      from = null;
      if (start !== null && Math.abs(to - start) > 0.04) zoom(panel, start, to);
    });
    panel.svg.addEventListener("pointerleave", () => { from = null; hide(); });
    panel.svg.addEventListener("dblclick", () => { state.range = null; redraw(); });
    panel.svg.addEventListener("blur", hide);
    panel.svg.addEventListener("keydown", (event) => {
      const step = { ArrowLeft: -0.01, ArrowRight: 0.01 }[event.key];
      if (step) { here = Math.min(Math.max(here + step, 0), 1); show(panel, here); } else if (event.key === "+") zoom(panel, Math.max(here - 0.25, 0), Math.min(here + 0.25, 1));
      else if (event.key === "-" || event.key === "Escape") { state.range = null; hide(); redraw(); } else return;
      event.preventDefault();
    });
  }
}

document.querySelectorAll(".chart:not(.static)").forEach(makeChart);

function onActivation(element, action) { // by a click or by the keyboard
  element.tabIndex = 0;
  element.addEventListener("click", action);
  element.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    action(event);
  });
}

// An entry of a legend switches its curves off and on.
for (const chart of document.querySelectorAll(".chart")) {
  chart.querySelectorAll(".legend span").forEach((entry, key) => {
    entry.setAttribute("role", "switch");
    entry.setAttribute("aria-checked", "true");
    onActivation(entry, () => {
      const off = entry.getAttribute("aria-checked") === "true";
      entry.setAttribute("aria-checked", String(!off));
      chart.querySelectorAll(`path[data-key="${key}"]`).forEach((path) => path.classList.toggle("off", off));
    });
  });
}

// A click enlarges a plot to the size of the window, with its caption and legend.
const closer = Object.assign(document.createElement("button"), { type: "button", className: "button close", textContent: "Close" });

function closeEnlarged() {
  document.querySelectorAll(".enlarged").forEach((element) => element.classList.remove("enlarged"));
  closer.remove();
}

for (const plot of document.querySelectorAll("figure :is(.panel, .paper)")) {
  let pressed = null;
  plot.addEventListener("pointerdown", (event) => { pressed = event.clientX; });
  onActivation(plot, (event) => {
    const dragged = event.type === "click" && pressed !== null && Math.abs(event.clientX - pressed) > 4; // that zooms
    if (dragged || plot.classList.contains("enlarged")) return;
    const { width, height } = (plot.querySelector(":scope.paper > *") || plot).getBoundingClientRect();
    plot.style.setProperty("--aspect", width / height);
    for (const element of [plot, plot.closest("figure")]) element.classList.add("enlarged");
    plot.closest("figure").prepend(closer);
  });
}
closer.addEventListener("click", closeEnlarged);
document.addEventListener("keydown", (event) => { if (event.key === "Escape") closeEnlarged(); });
