"use strict";
// Charts of a report: values under the pointer, zoom, other axes, legends and enlargement. The curves' paths hold the data.
const WORDS = { Hz: "Frequency [Hz]", "rad/s": "Frequency [rad/s]", s: "Period [s]" };
const TO_HERTZ = { Hz: (v) => v, "rad/s": (v) => v / (2 * Math.PI), s: (v) => 1 / v };
const FROM_HERTZ = { Hz: (f) => f, "rad/s": (f) => 2 * Math.PI * f, s: (f) => 1 / f };
const RANGES = { "rad/s": [0, 2.5], s: [3, 35] };
const SNAP = 3; // pixels within which the pointer jumps to a marker or a peak
const LABEL_ROOM = 0.24, LINE_HEIGHT = 12; // of the names beside zoomed curves: a fraction of the width, and pixels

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
      path, role: path.getAttribute("class") ?? "data", marker: path.dataset.marker || "", key: path.dataset.key, name: path.dataset.name,
      drawn: path.getAttribute("d"), points: readPath(path, x, y, width, height) }));
    const box = { x: Number(plot.getAttribute("x")), y: Number(plot.getAttribute("y")), width: width / 100, height: height / 100 };
    const axes = plot.previousElementSibling;
    return { y, box, paths, axes, drawn: axes.innerHTML, named: paths.some((curve) => curve.name) };
  });
  return { svg, x, shown: x, end: x.high, unit, shownUnit: unit, plots };
}

function convert(panel, v) { // from the panel's own unit to the one shown
  return panel.unit === panel.shownUnit ? v : FROM_HERTZ[panel.shownUnit](TO_HERTZ[panel.unit](v));
}

const isShown = (curve) => !curve.path.matches(".off, .other-case");
const place = (panel, v) => part(panel.shown, convert(panel, v)); // 0 to 1 along the x axis that is shown
const inView = (panel, curve) => curve.points.filter((p) => p && place(panel, p[0]) >= -1e-9 && convert(panel, p[0]) <= panel.end * (1 + 1e-9 * Math.sign(panel.end)));

function restorePanel(panel) {
  for (const plot of panel.plots) {
    plot.axes.innerHTML = plot.drawn;
    for (const curve of plot.paths) curve.path.setAttribute("d", curve.drawn);
  }
}

function drawPanel(panel) {
  const x = panel.shown;
  panel.plots.forEach((plot, number) => {
    const { box } = plot, last = number === panel.plots.length - 1;
    const curves = plot.paths.filter((c) => ["data", "area"].includes(c.role) && isShown(c));
    const atEnds = (c) => (c.marker || panel.unit !== panel.shownUnit ? [] : [x.low, panel.end].flatMap((v) => interpolate(panel, plot, c, v)));
    const y = limits(plot.y, curves.flatMap((c) => [...inView(panel, c).map((p) => p[1]), ...atEnds(c)]), panel.linear);
    let lines = "", texts = "", taken = -Infinity;  // the right end of the last text on the x axis
    const text = (a, b, words, anchor) => { texts += `<text x="${a}" y="${b}" text-anchor="${anchor}" fill="var(--c-222222)">${escaped(words)}</text>`; };
    for (const v of ticksOf(x, Math.max(6, Math.floor(box.width / 80))).filter((tick) => !plot.named || tick <= panel.end)) {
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
    let leaders = "";
    for (const { curve, end, level } of namesBeside(panel, plot, y)) {
      const across = box.x + box.width * part(x, panel.end);
      leaders += `<path d="M${across} ${box.y + end}L${across + 14} ${box.y + level}" stroke="${curve.path.getAttribute("stroke")}" stroke-width="0.5"/>`;
      text(across + 16, box.y + level + 3.5, curve.name, "start");
    }
    plot.axes.innerHTML = `<path d="${lines}" stroke="var(--c-e6e8eb)" stroke-width="0.8"/>${leaders}${texts}`;
    for (const curve of plot.paths) curve.path.setAttribute("d", curve.role === "leader" ? "" : curvePath(panel, plot, curve, y));
  });
}

function namesBeside(panel, plot, y) { // the named curves with the heights [px] of their right ends and of their names
  const { height } = plot.box;
  const names = plot.paths.filter((curve) => curve.name).flatMap((curve) => {
    const last = interpolate(panel, plot, curve, panel.end)[0] ?? inView(panel, curve).at(-1)?.[1], end = height * (1 - part(y, last));
    return end >= 0 && end <= height ? [{ curve, end }] : [];
  }).sort((a, b) => a.end - b.end);
  // The names are pushed down until they are a line apart, and then up until they are inside the plot.
  names.forEach((name, n) => { name.level = Math.max(name.end, n ? names[n - 1].level + LINE_HEIGHT : LINE_HEIGHT / 2); });
  names.reduceRight((below, name) => (name.level = Math.min(name.level, below - LINE_HEIGHT)), height + LINE_HEIGHT / 2);
  return names;
}

function limits(y, visible, linear) { // of the y axis for the values shown
  if (!visible.length || y.high === 190) return y;
  const low = visible.reduce((a, b) => Math.min(a, b)), high = visible.reduce((a, b) => Math.max(a, b));
  if (y.log && !linear) return { log: true, low: Math.max(low / 1.3, high * y.low / y.high), high: high * 1.5 };
  if (!y.log && (y.low > 0 || y.high < 0)) { // the axis does not include zero
    const margin = 0.06 * (high - low || y.high - y.low);
    return { log: false, low: low - margin, high: high + margin };
  }
  const room = 0.06 * (Math.max(high, 0) - Math.min(low, 0) || 1);
  return { log: false, low: low < 0 ? low - room : 0, high: Math.max(high, 0) + room };
}

function curvePath(panel, plot, curve, y) {
  const { box } = plot;
  let out = "", before = null;
  for (let point of curve.points) {
    const previous = before;
    before = point;
    if (!point) continue;
    if (plot.named && point[0] > panel.end) { // the curves end where their names begin
      if (curve.marker || !previous || previous[0] > panel.end) continue;
      point = [panel.end, between(panel, plot, previous, point, panel.end)];
    }
    const across = 100 * box.width * place(panel, point[0]), up = 100 * box.height * (1 - part(y, point[1]));
    if (curve.role === "mark") return Number.isFinite(across) ? `M${across} 0V${100 * box.height}` : "";
    if (!Number.isFinite(across) || !Number.isFinite(up)) { before = null; continue; }
    out += `${previous && out && !curve.marker ? "L" : "M"}${across.toFixed(0)} ${Math.max(Math.min(up, 1e6), -1e6).toFixed(0)}${curve.marker}`;
  }
  return out;
}

function between(panel, plot, a, b, at) { // y on the line from point a to b, which is straight on the panel's own axes
  const fraction = (part(panel.x, at) - part(panel.x, a[0])) / (part(panel.x, b[0]) - part(panel.x, a[0]));
  return value(plot.y, part(plot.y, a[1]) + fraction * (part(plot.y, b[1]) - part(plot.y, a[1])));
}

function interpolate(panel, plot, curve, at) { // values of a curve at x in the panel's own unit; a closed curve has several
  if (curve.marker) return curve.points.filter((p) => p && Math.abs(part(panel.x, p[0]) - part(panel.x, at)) * plot.box.width < 0.02).map((p) => p[1]);
  return curve.points.flatMap((b, n) => {
    const a = curve.points[n - 1];
    return a && b && a[0] !== b[0] && (at - a[0]) * (at - b[0]) <= 0 ? [between(panel, plot, a, b, at)] : [];
  });
}

const readable = (plot) => plot.paths.filter((curve) => curve.role === "data" && isShown(curve));

function stops(panel) { // the x of the markers and peaks in view, which pointer and arrow keys must not miss
  const found = panel.plots.flatMap((plot, number) => readable(plot).flatMap(({ points, marker }) => points.filter((p, n) => {
    const [a, b] = [points[n - 1], points[n + 1]];
    return p && (marker || (number === 0 && a && b && p[1] > a[1] && p[1] >= b[1]));
  })));
  return found.map((p) => p[0]).filter((x) => place(panel, x) >= 0 && place(panel, x) <= 1);
}

function reading(plot, v) { // a value without the digits that the drawing does not resolve, a hundredth of a pixel
  const resolution = (plot.y.high - plot.y.low) / (100 * plot.box.height), step = 10 ** Math.round(Math.log10(resolution));
  return digits(plot.y.log ? v : Math.round(v / step) * step, plot.y.log || plot.y.low <= 0 ? 3 : 4);
}

function makeChart(chart) {
  const panels = [...chart.querySelectorAll("svg.panel")].map(readPanel);
  const names = [...chart.querySelectorAll(".legend span")].map((span) => span.textContent);
  const swatches = [...chart.querySelectorAll(".legend svg")].map((svg) => svg.outerHTML);
  const tip = document.createElement("div"), tools = document.createElement("div");
  tip.className = "tip"; tip.hidden = true; tip.role = "status"; tools.className = "tools";
  chart.append(tip);
  chart.prepend(tools);
  const asDrawn = { unit: panels[0].unit, linear: false, range: null }, state = { ...asDrawn };

  function redraw({ unit, linear, range } = state) {
    for (const panel of panels) {
      const zoomed = range?.axis === panel.svg.dataset.x; // panels with the same axis zoom together
      panel.shownUnit = panel.unit && (unit ?? panel.unit);
      panel.linear = linear;
      const own = panel.shownUnit === panel.unit, ends = [panel.x.low, panel.x.high].map((v) => convert(panel, v)).sort((a, b) => a - b);
      const [low, high] = zoomed ? [range.low, range.high] : own ? ends : RANGES[unit] ?? ends;
      panel.shown = { log: own ? panel.x.log : unit === "Hz", low, high };
      if (panel.shown.log && low <= 0) panel.shown.low = high / 300;
      if (!Number.isFinite(high)) panel.shown.high = low * 300; // a period axis that begins at zero
      panel.end = panel.shown.high;
      const changed = linear || zoomed || !own;
      if (changed && panel.plots[0].named) {
        panel.end = Math.min(high, Math.max(...panel.plots[0].paths.filter((c) => c.name).flatMap((c) => c.points.flatMap((p) => (p ? [p[0]] : [])))));
        panel.shown.high = value({ ...panel.shown, high: panel.end }, 1 / (1 - LABEL_ROOM));
      }
      panel.svg.classList.toggle("redrawn", changed);
      if (changed) drawPanel(panel); else restorePanel(panel);
    }
    reset.hidden = !range;
  }
  addEventListener("beforeprint", () => { hide(); redraw(asDrawn); });
  addEventListener("afterprint", () => redraw());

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

  const pointed = (panel, event) => { // 0 to 1 along the x axis
    const frame = panel.svg.getBoundingClientRect(), scale = frame.width / panel.svg.viewBox.baseVal.width, { box } = panel.plots[0];
    return Math.min(Math.max(((event.clientX - frame.left) / scale - box.x) / box.width, 0), 1);
  };
  const ownX = (panel, p) => (panel.unit === panel.shownUnit ? value(panel.shown, p) : FROM_HERTZ[panel.unit](TO_HERTZ[panel.shownUnit](value(panel.shown, p))));
  const nearest = (panel, xs, p) => xs.reduce((best, x) => (best === undefined || Math.abs(place(panel, x) - p) < Math.abs(place(panel, best) - p) ? x : best), undefined);

  function rowsAt(panel, at) { // one row for each name, with its values in all plots of the panel
    const rows = new Map();
    for (const plot of panel.plots) {
      const { label } = plot.y, unit = label.match(/\[(.*)\]/)?.[1], listed = new Set();
      for (const curve of readable(plot)) {
        const name = curve.name ?? names[curve.key] ?? "", found = [...new Set(interpolate(panel, plot, curve, at).map((v) => reading(plot, v)))].join(", ");
        if (!found || (plot.named && !curve.name) || listed.has(`${name} ${found}`)) continue;
        listed.add(`${name} ${found}`);
        const swatch = swatches[curve.key] ?? `<svg width="26" height="14"><path d="M2 7h22" stroke="${curve.path.getAttribute("stroke")}" stroke-width="2"/></svg>`;
        if (!rows.has(name)) rows.set(name, { swatch, values: [] });
        rows.get(name).values.push(unit ? `<b>${found}</b>${unit === "°" ? "" : " "}${escaped(unit)}` : `${escaped(label)} <b>${found}</b>`);
      }
    }
    return [...rows].map(([name, { swatch, values }]) => `<div>${swatch}${values.join(", ")} <span>${escaped(name)}</span></div>`).join("");
  }

  function show(panel, x, from = null) { // x is in the panel's own unit
    const at = convert(panel, x), p = place(panel, x), unit = panel.shownUnit, title = panel.svg.querySelector(".title").textContent;
    const [, quantity, ownUnit = ""] = panel.x.label.match(/^(.*?)(?: \[(.*)\])?$/s);
    const words = unit === "s" ? `${digits(at, 4)} s` : unit ? `${digits(at, 4)} ${unit}, ${digits(1 / TO_HERTZ[unit](at), 4)} s` : `${quantity} ${digits(at, at > 1e3 ? 6 : 4)} ${ownUnit}`;
    tip.innerHTML = `<div class="where">${escaped(title)} at ${escaped(words)}</div>${rowsAt(panel, x)}`;
    tip.hidden = false;
    for (const other of panels) if (other.svg.dataset.x === panel.svg.dataset.x) cross(other, p, from);
    const frame = panel.svg.getBoundingClientRect(), home = chart.getBoundingClientRect(), { box } = panel.plots[0];
    const line = frame.left - home.left + (box.x + p * box.width) * frame.width / panel.svg.viewBox.baseVal.width;
    const left = p < 0.5 ? line + 14 : line - tip.offsetWidth - 14;
    tip.style.left = `${Math.min(Math.max(left, 0), Math.max(home.width - tip.offsetWidth, 0))}px`;
    tip.style.top = `${Math.max(frame.top, 40) - home.top + 26}px`;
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
    const { named, paths } = panel.plots[0];
    if (named && !paths.some((c) => c.name && c.points.some((p) => p && p[0] > low))) return; // only names are there
    state.range = { low, high, axis: panel.svg.dataset.x };
    hide();
    redraw();
  }

  for (const panel of panels) {
    let from = null, here = 0.5;
    const moveTo = (p, stop) => {
      const x = stop ?? ownX(panel, p);
      here = place(panel, x);
      show(panel, x, from);
    };
    const point = (event) => {
      const p = pointed(panel, event), stop = nearest(panel, stops(panel), p);
      moveTo(p, Math.abs(place(panel, stop) - p) * panel.plots[0].box.width <= SNAP ? stop : undefined);
    };
    const step = (direction) => { // a hundredth of the axis, or to the next stop on the way
      const p = Math.min(Math.max(here + 0.01 * direction, 0), 1), ahead = (x) => direction * (place(panel, x) - here);
      moveTo(p, nearest(panel, stops(panel).filter((x) => ahead(x) > 1e-9 && ahead(x) <= 0.015), here));
    };
    panel.svg.tabIndex = 0;
    panel.svg.addEventListener("pointerdown", (event) => {
      if (event.pointerType === "mouse") { from = pointed(panel, event); panel.svg.setPointerCapture(event.pointerId); } else point(event);
    });
    panel.svg.addEventListener("pointermove", point);
    panel.svg.addEventListener("pointerup", (event) => {
      const to = pointed(panel, event), start = from;
      from = null;
      if (start !== null && Math.abs(to - start) > 0.04) zoom(panel, start, to);
    });
    panel.svg.addEventListener("pointerleave", (event) => { // after a touch, the values stay until the next one
      from = null;
      if (event.pointerType === "mouse") hide();
    });
    panel.svg.addEventListener("pointercancel", hide);
    panel.svg.addEventListener("dblclick", () => { state.range = null; redraw(); });
    panel.svg.addEventListener("blur", hide);
    panel.svg.addEventListener("keydown", (event) => {
      const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
      if (direction) step(direction);
      else if (event.key === "+") zoom(panel, Math.max(here - 0.25, 0), Math.min(here + 0.25, 1));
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
  const plot = document.querySelector(".enlarged .enlarged");
  if (!plot) return;
  document.querySelectorAll(".enlarged").forEach((element) => element.classList.remove("enlarged"));
  closer.remove();
  plot.closest("figure").querySelector(".tip")?.toggleAttribute("hidden", true);
  plot.focus();
}

function keepFocusInside(event) { // Tab goes round in an enlarged figure, as in a dialogue
  const figure = document.querySelector("figure.enlarged");
  if (!figure) return;
  const controls = [...figure.querySelectorAll("button, select, [tabindex]")].filter((element) => element.checkVisibility());
  controls.at((controls.indexOf(document.activeElement) + (event.shiftKey ? -1 : 1)) % controls.length).focus();
  event.preventDefault();
}

for (const plot of document.querySelectorAll("figure :is(.panel, .paper)")) {
  let pressed = null;
  plot.addEventListener("pointerdown", (event) => { pressed = event.clientX; });
  onActivation(plot, (event) => {
    const dragged = event.type === "click" && pressed !== null && Math.abs(event.clientX - pressed) > 4; // that zooms
    if (dragged || plot.classList.contains("enlarged")) return;
    const { width, height } = (plot.querySelector(":scope.paper > *") || plot).getBoundingClientRect();
    plot.style.setProperty("--aspect", width / height);
    plot.style.setProperty("--legible", `${plot.viewBox?.baseVal.width ?? 720}px`);
    for (const element of [plot, plot.closest("figure")]) element.classList.add("enlarged");
    plot.closest("figure").prepend(closer);
    plot.closest("figure").querySelector(".tip")?.toggleAttribute("hidden", true);
  });
}
closer.addEventListener("click", closeEnlarged);
document.addEventListener("keydown", (event) => {
  if (event.key === "Escape") closeEnlarged();
  if (event.key === "Tab") keepFocusInside(event);
});
