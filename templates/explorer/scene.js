// ---------------------------------------------------------------- the moving floater
const GRAVITY = 9.80665;
const DOFS = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw"];
const view = { turn: -1.05, up: 0.2, time: 0, running: !matchMedia("(prefers-reduced-motion: reduce)").matches, last: 0 };
const random = (n) => { const v = Math.sin(n * 12.9898) * 43758.5453; return 2 * Math.PI * (v - Math.floor(v)); };
let motions = [], swell = null;

function prepareMotion() { // one random realisation of the sea and of the responses to it
  const first = solved.findIndex(Boolean);
  swell = first < 0 ? [] : harmonics(operating[first], Array.from(decode(solved[first].waves)), DESIGNS[first].scene.depth);
  motions = solved.map((solution, d) => {
    if (!solution) return [];
    const [waves, phase] = [solution.waves, solution.phase].map(decode), { omega, weight } = operating[d], count = omega.length, terms = [];
    DOFS.forEach((name, k) => {
      const found = named(d, name);
      if (!found) return;
      const size = 1e-3 * found.std;
      for (let n = 0; n < count; n++) {
        const follow = found.transfer[n] * Math.sqrt(2 * waves[n] * weight[n]);
        const other = Math.sqrt(2 * Math.max(found.spectrum[n] - waves[n] * found.transfer[n] ** 2, 0) * weight[n]);
        if (follow > size) terms.push([k, omega[n], follow, random(n) + phase[k * count + n]]);
        if (other > size) terms.push([k, omega[n], other, random(n + 1000)]);
      }
    });
    return terms;
  });
}

function harmonics({ omega, weight }, spectrum, depth) {
  const largest = Math.max(...spectrum);
  return spectrum.flatMap((s, n) => {
    if (s < 1e-3 * largest) return [];
    const w = omega[n];
    let k = w * w / GRAVITY;
    for (let i = 0; i < 30; i++) k = 0.5 * (k + w * w / (GRAVITY * Math.tanh(Math.min(k * depth, 20))));
    return [[w, k, Math.sqrt(2 * s * weight[n]), random(n)]];
  });
}

function platformMotion(d, time, enlarged) { // about the mean position: m and rad
  const out = [0, 0, 0, 0, 0, 0], mode = Number(at("motion").value);
  if (mode < 0) {
    for (const [k, omega, size, phase] of motions[d]) out[k] += enlarged * size * Math.cos(omega * time + phase);
    return atOrigin(out, DESIGNS[d].scene);
  }
  const shown = operating[d].modes[mode];
  if (shown) shown.shape.forEach(([re, im], k) => { out[k] = 3 * enlarged * (re * Math.cos(time * 1.2) - im * Math.sin(time * 1.2)); });
  return out;
}

const turned = ([x, y, z], [a, b, c, roll, pitch, yaw]) => [
  x + a + pitch * z - yaw * y, y + b + yaw * x - roll * z, z + c + roll * y - pitch * x];
// The channels give the motion of the reference point, whereas the drawing needs that of the origin.
const movedBy = (pose, arm) => [...turned(arm, pose).map((v, i) => v - arm[i]), ...pose.slice(3)];
const atOrigin = (pose, scene) => movedBy(pose, scene.reference.map((v) => -v));

function drawDesign(paint, design, d, box, colour) {
  const { scene } = design, point = operating[d], wide = at("zoom").value === "wide";
  const reach = wide ? Math.max(scene.rotor * 1.2, ...(point.lines ? Array.from(point.lines.shape, Math.abs) : [0])) : scene.rotor * 1.15;
  const highestPoint = scene.hub[1] + scene.rotor, lowest = wide ? -scene.depth : Math.min(-20, ...scene.start.map((p) => p[2]), ...scene.end.map((p) => p[2]));
  const flat = wide ? 0.62 : 1, scale = Math.min(box.width / (2 * reach * flat), box.height / (highestPoint - lowest + reach * 0.3));
  const [sin, cos, tilt, level] = [Math.sin(view.turn), Math.cos(view.turn), Math.sin(view.up), Math.cos(view.up)];
  const to = ([x, y, z]) => [
    box.x + box.width / 2 + scale * (x * cos - y * sin), box.y + box.height / 2 - scale * ((z - (highestPoint + lowest) / 2) * level + (x * sin + y * cos) * tilt)];
  const line = (points3, stroke, width) => {
    paint.beginPath();
    points3.forEach((p, i) => { const [u, v] = to(p); if (i) paint.lineTo(u, v); else paint.moveTo(u, v); });
    paint.strokeStyle = stroke; paint.lineWidth = Math.max(width, 0.8); paint.stroke();
  };
  const enlarged = Number(at("scale").value), mean = atOrigin(DOFS.map((name) => named(d, name)?.mean ?? 0), scene);
  const motion = platformMotion(d, view.time, enlarged), pose = motion.map((v, k) => v + mean[k]);
  drawLines(point, motion, line, colour);
  drawPanels(paint, scene.panels, to, pose, colour);
  const members = scene.start.map((start, m) => [start, scene.end[m], (scene.diameter[m][0] + scene.diameter[m][1]) / 2]);
  const above = [];
  paint.lineCap = "butt";
  for (const [start, end, diameter] of members) {
    const [low, high] = start[2] <= end[2] ? [start, end] : [end, start], part = Math.min(Math.max(-low[2] / (high[2] - low[2] || 1), 0), 1);
    const cut = low.map((v, i) => v + part * (high[i] - v));
    if (low[2] < 0) line([turned(low, pose), turned(high[2] > 0 ? cut : high, pose)], colour("steel"), diameter * scale);
    if (high[2] > 0) above.push([turned(low[2] < 0 ? cut : low, pose), turned(high, pose), diameter * scale]);
  }
  if (at("motion").value === "-1") drawWaves(paint, to, reach, colour, enlarged); else drawStill(paint, to, reach, colour);
  for (const [low, high, width] of above) line([low, high], colour("steel"), width);
  drawTurbine(scene, point, pose, line, colour, scale);
}

function drawPanels(paint, panels, to, pose, colour) { // of a hull that its members do not show
  paint.fillStyle = colour("steel");
  for (const panel of panels) {
    paint.beginPath();
    panel.forEach((corner, i) => { const [u, v] = to(turned(corner, pose)); if (i) paint.lineTo(u, v); else paint.moveTo(u, v); });
    paint.fill();
  }
}

function drawLines(point, motion, line, colour) {
  if (!point.lines) return;
  const [count, nodes] = point.lines.shape.shape;
  for (let l = 0; l < count; l++) {
    const shape = [];
    for (let p = 0; p < nodes; p++) {
      shape.push([0, 1, 2].map((i) => {
        const index = (l * nodes + p) * 3 + i;
        return point.lines.shape[index] + motion.reduce((sum, v, k) => sum + v * point.lines.rates[k * count * nodes * 3 + index], 0);
      }));
    }
    line(shape, colour("first"), 1.2);
  }
}

function drawWaves(paint, to, reach, colour, enlarged) {
  const along = (position.heading ?? 0) * Math.PI / 180, [c, s] = [Math.cos(along), Math.sin(along)], strips = 36;
  const station = (j) => -reach + 2 * reach * j / strips;
  const elevation = Array.from({ length: strips + 1 }, (_, j) => swell.reduce(
    (sum, [omega, k, size, phase]) => sum + enlarged * size * Math.cos(omega * view.time - k * station(j) + phase), 0));
  for (let j = 0; j < strips; j++) {
    const corner = (i, side) => to([station(i) * c - side * reach * s, station(i) * s + side * reach * c, elevation[i]]);
    paint.beginPath();
    [corner(j, -1), corner(j, 1), corner(j + 1, 1), corner(j + 1, -1)].forEach(([u, v], i) => (i ? paint.lineTo(u, v) : paint.moveTo(u, v)));
    paint.globalAlpha = Math.min(Math.max(0.3 + 1.2 * (elevation[j + 1] - elevation[j]) * strips / (2 * reach), 0.14), 0.6);
    paint.fillStyle = colour("sea"); paint.fill();
  }
  paint.globalAlpha = 1;
}

function drawStill(paint, to, reach, colour) {
  paint.beginPath();
  [[-1, -1], [1, -1], [1, 1], [-1, 1]].forEach(([x, y], i) => { const [u, v] = to([x * reach, y * reach, 0]); if (i) paint.lineTo(u, v); else paint.moveTo(u, v); });
  paint.globalAlpha = 0.3; paint.fillStyle = colour("sea"); paint.fill(); paint.globalAlpha = 1;
}

function drawTurbine(scene, point, platform, line, colour, scale) {
  const pose = [...turned([scene.reference[0], scene.reference[1], 0], platform), ...platform.slice(3)];
  const [low, high] = scene.tower, [x, z] = scene.hub, radius = scene.rotor;
  line([turned([0, 0, low], pose), turned([0, 0, high], pose)], colour("tower"), 0.055 * radius * scale);
  line([turned([-x / 2, 0, z], pose), turned([x, 0, z], pose)], colour("tower"), 0.07 * radius * scale);
  const angle = point.rotating ? view.time * 1.1 : 0;
  for (let b = 0; b < scene.blades; b++) {
    const a = angle + Math.PI / 2 + 2 * Math.PI * b / scene.blades;
    line([turned([x, 0, z], pose), turned([x, radius * Math.cos(a), z + radius * Math.sin(a)], pose)], colour("ink"), 0.022 * radius * scale);
  }
}

function draw(now) {
  const canvas = at("scene"), paint = canvas.getContext("2d"), ratio = devicePixelRatio || 1, style = getComputedStyle(document.documentElement);
  const [width, height] = [canvas.clientWidth, canvas.clientHeight];
  if (canvas.width !== Math.round(width * ratio)) { canvas.width = Math.round(width * ratio); canvas.height = Math.round(height * ratio); }
  if (view.running) view.time += Math.min((now - view.last) / 1000, 0.1);
  view.last = now;
  paint.setTransform(ratio, 0, 0, ratio, 0, 0);
  paint.clearRect(0, 0, width, height);
  const each = width / DESIGNS.length;
  DESIGNS.forEach((design, d) => {
    if (!solved[d]) return;
    paint.save();
    paint.beginPath(); paint.rect(d * each, 0, each, height); paint.clip();
    drawDesign(paint, design, d, { x: d * each, y: 0, width: each, height }, (name) => style.getPropertyValue(`--${name}`).trim());
    paint.restore();
  });
  requestAnimationFrame(draw);
}

// ---------------------------------------------------------------- start
function listenToView() {
  const canvas = at("scene"), keys = { ArrowLeft: [-0.1, 0], ArrowRight: [0.1, 0], ArrowUp: [0, 0.05], ArrowDown: [0, -0.05] };
  const turn = (x, y) => { view.turn += x; view.up = Math.min(Math.max(view.up + y, 0), 1.5); };
  canvas.addEventListener("pointermove", (event) => { if (event.buttons) turn(event.movementX * 0.01, event.movementY * 0.005); });
  canvas.addEventListener("pointerdown", (event) => canvas.setPointerCapture(event.pointerId));
  canvas.addEventListener("keydown", (event) => { if (keys[event.key]) { turn(...keys[event.key]); event.preventDefault(); } });
  const label = () => { at("pause").textContent = view.running ? "Pause" : "Play"; };
  at("pause").addEventListener("click", () => { view.running = !view.running; label(); });
  label();
}

function showModes() {
  const before = at("motion").value, modes = (operating.find(Boolean)?.modes ?? []).map((m, i) => `<option value="${i}">${m.label}, ${m.period.toFixed(1)} s, damping ${(100 * m.damping).toFixed(1)} %</option>`);
  at("motion").innerHTML = `<option value="-1">in this sea and wind</option>${modes.join("")}`;
  at("motion").value = before && Number(before) < modes.length ? before : "-1";
}

at("designs").hidden = DESIGNS.length < 2;
at("designs").innerHTML = DESIGNS.map((d, k) => `<span class="design ${COLOURS[k]}"></span>`).join("");
[...at("designs").children].forEach((item, k) => { item.textContent = DESIGNS[k].title; });
at("duration").textContent = [...new Set(DESIGNS.map((design) => `${design.duration} s`))].join(" and ");
at("case").append(...DESIGNS[0].points.map((point, index) => new Option(point.name, index)));
makeTable();
listenToView();
at("controls").addEventListener("input", ({ target }) => (target.id === "case" ? chooseCase(target.value) : moveSlider(target.id)));
at("restore").addEventListener("click", () => chooseCase(at("case").value));
addEventListener("resize", showPlots);
const start = Object.fromEntries([...new URLSearchParams(location.hash.slice(1))].map(([name, value]) => [name, Number(value)]));
chooseCase(start.case in DESIGNS[0].points ? start.case : DATA.start, start);
draw(performance.now());
