// ---------------------------------------------------------------- the moving floater
const GRAVITY = 9.80665;
const DOFS = ["PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "PtfmYaw"];
const view = { turn: 1.05, up: 0.2, time: 0, running: !matchMedia("(prefers-reduced-motion: reduce)").matches, last: 0, drawn: "" };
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

const PLATFORM = ["surge", "sway", "heave", "roll", "pitch", "yaw"];
const MODE_SIZE = 0.06; // the largest displacement in a mode, in rotor radii
const modeOf = (d) => operating[d]?.modes.find((mode) => mode.name === chosenMode);

function seaMotion(d, time, enlarged) { // of the platform about its mean position: m and rad
  const out = [0, 0, 0, 0, 0, 0];
  for (const [k, omega, size, phase] of motions[d]) out[k] += enlarged * size * Math.cos(omega * time + phase);
  return atOrigin(out, DESIGNS[d].scene);
}

function modeMotion(mode, phase, size) { // a function that gives the displacement of a degree of freedom
  return (dof) => { const [re, im] = mode.shape[dof] ?? [0, 0]; return size * (re * Math.cos(phase) - im * Math.sin(phase)); };
}

function modeSize(d, mode) { // the factor on a shape with which it moves the drawing by MODE_SIZE
  const { scene } = DESIGNS[d];
  mode.largest ??= [0, Math.PI / 2].reduce((largest, phase) => {
    const q = modeMotion(mode, phase, 1e-4), bend = bending(scene, operating[d].pitch, q, 0), pose = PLATFORM.map(q);
    return scene.panels.reduce((most, { part, corners: [corner] }) => Math.max(most, 1e4 * Math.hypot(...minus(turned(bend(corner, part), pose), corner))), largest);
  }, 1); // the largest component of a shape is 1, so a motion that is not drawn does not inflate the others
  return MODE_SIZE * scene.radius / mode.largest;
}

function along(values, fraction) { // interpolates between equally spaced values
  const place = Math.min(Math.max(fraction, 0), 1) * (values.length - 1), n = Math.min(Math.floor(place), values.length - 2);
  return values[n] + (place - n) * (values[n + 1] - values[n]);
}

function bending(scene, pitch, q, angle) { // a function that moves a point with tower, nacelle and blades; the rotor has turned by an angle
  const { base, top, tower, topSlope, blade } = scene.bending, { apex, shaft, reference } = scene;
  const sum = (side, shape) => q(`tower_${side}1`) * shape(`tower_${side}1`) + q(`tower_${side}2`) * shape(`tower_${side}2`);
  const sway = (z) => ["fa", "ss"].map((side) => sum(side, (name) => along(tower[name], (z - base) / (top - base))));
  const towerTop = [reference[0], reference[1], top], [foreAft, sideSide] = ["fa", "ss"].map((side) => sum(side, (name) => topSlope[name]));
  const ofTop = [...sway(top), 0, -sideSide, foreAft, q("nacelle_yaw")];
  const onTop = (point) => turned(minus(point, towerTop), ofTop).map((v, i) => v + towerTop[i]);
  const upwards = [0, 0, 1].map((v, i) => v - shaft[2] * shaft[i]), quarterTurn = cross(shaft, upwards);

  function onRotor(corner) {
    const point = spun(corner, scene, angle + q("drivetrain")), arm = minus(point, apex);
    const azimuth = Math.atan2(dot(arm, quarterTurn), dot(arm, upwards)), [c, s] = [Math.cos(azimuth), Math.sin(azimuth)];
    const span = Math.hypot(...cross(shaft, arm)) / scene.radius, deflection = [0, 0];
    for (const [name, shapes] of Object.entries(blade)) {
      const size = q(`${name}_collective`) + c * q(`${name}_cosine`) + s * q(`${name}_sine`);
      shapes.forEach((shape, k) => { deflection[k] += size * along(shape, span); });
    }
    // The shapes turn with the blade pitch. Their second direction is against the rotation.
    const out = deflection[0] * Math.cos(pitch) + deflection[1] * Math.sin(pitch), back = deflection[1] * Math.cos(pitch) - deflection[0] * Math.sin(pitch);
    return point.map((v, i) => v + out * shaft[i] + back * (s * upwards[i] - c * quarterTurn[i]));
  }
  return (corner, part) => {
    if (part === "hull") return corner;
    if (part !== "tower") return onTop(part === "rotor" ? onRotor(corner) : corner);
    const [x, y] = sway(corner[2]);
    return [corner[0] + x, corner[1] + y, corner[2]];
  };
}

const turned = ([x, y, z], [a, b, c, roll, pitch, yaw]) => [
  x + a + pitch * z - yaw * y, y + b + yaw * x - roll * z, z + c + roll * y - pitch * x];
// The channels give the motion of the reference point, whereas the drawing needs that of the origin.
const movedBy = (pose, arm) => [...turned(arm, pose).map((v, i) => v - arm[i]), ...pose.slice(3)];
const atOrigin = (pose, scene) => movedBy(pose, scene.reference.map((v) => -v));

const dot = (a, b) => a[0] * b[0] + a[1] * b[1] + a[2] * b[2];
const minus = (a, b) => [a[0] - b[0], a[1] - b[1], a[2] - b[2]];
const cross = (a, b) => [a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]];

function prepareScene(scene) { // the panels of all parts, each with four corners, and the range of heights
  scene.panels = Object.entries(scene.surfaces).flatMap(([part, surface]) => {
    const values = decode(surface), count = surface.shape[1], corner = (n) => [values[n], values[count + n], values[2 * count + n]];
    return Array.from({ length: count / 4 }, (_, p) => {
      const corners = [0, 1, 2, 3].map((k) => corner(4 * p + k));
      return { part, corners, wet: corners.reduce((sum, c) => sum + c[2], 0) < -0.1 };
    });
  });
  const heights = [...scene.panels.flatMap((panel) => panel.corners), ...scene.outline.flat()].map((p) => p[2]);
  scene.keel = heights.reduce((low, z) => Math.min(low, z), -20);
}

function spun(point, { apex, shaft }, angle) { // about the shaft, by Rodrigues' formula
  const arm = minus(point, apex), side = cross(shaft, arm), [c, s] = [Math.cos(angle), Math.sin(angle)], axial = dot(shaft, arm) * (1 - c);
  return arm.map((v, i) => apex[i] + v * c + side[i] * s + shaft[i] * axial);
}

function drawDesign(paint, design, d, box, colour) {
  const { scene } = design, point = operating[d], wide = at("zoom").value === "wide";
  const reach = wide ? Math.max(scene.radius * 1.2, ...(point.lines ? Array.from(point.lines.shape, Math.abs) : [0])) : scene.radius * 1.15;
  const highestPoint = scene.apex[2] + scene.radius, lowest = wide ? -scene.depth : scene.keel;
  const flat = wide ? 0.62 : 1, scale = Math.min(box.width / (2 * reach * flat), box.height / (highestPoint - lowest + reach * 0.3));
  const [sin, cos, tilt, level] = [Math.sin(view.turn), Math.cos(view.turn), Math.sin(view.up), Math.cos(view.up)];
  const to = ([x, y, z]) => { // to the right, downwards and away from the viewer, in pixels
    const [back, height] = [x * sin + y * cos, z - (highestPoint + lowest) / 2];
    return [box.x + box.width / 2 + scale * (x * cos - y * sin), box.y + box.height / 2 - scale * (height * level + back * tilt), scale * (back * level - height * tilt)];
  };
  const line = (points3, stroke, width) => {
    trace(paint, points3.map(to));
    paint.strokeStyle = stroke; paint.lineWidth = width; paint.stroke();
  };
  const enlarged = Number(at("scale").value), mean = atOrigin(DOFS.map((name) => named(d, name)?.mean ?? 0), scene);
  const mode = modeOf(d), angle = point.rotating ? view.time * (mode ? 0.3 : 1.1) : 0;
  const q = mode ? modeMotion(mode, 2.4 * view.time, enlarged * modeSize(d, mode)) : () => 0;
  const motion = at("motion").value ? PLATFORM.map(q) : seaMotion(d, view.time, enlarged);
  const pose = motion.map((v, k) => v + mean[k]), bend = bending(scene, point.pitch, q, angle);
  const faces = visibleFaces(scene.panels, (corner, part) => to(turned(bend(corner, part), pose)));
  drawLines(point, motion, line, colour);
  drawFaces(paint, faces.filter((face) => face.wet), colour);
  if (at("motion").value) drawStill(paint, to, reach, colour); else drawWaves(paint, to, reach, colour, enlarged);
  paint.setLineDash([5, 4]);
  for (const curve of scene.outline) line(curve.map((p) => turned(p, pose)), colour("soft"), 1);
  paint.setLineDash([]);
  drawFaces(paint, faces.filter((face) => !face.wet), colour);
  Object.assign(paint, { fillStyle: colour("ink"), font: "13px system-ui, sans-serif", textAlign: "center" });
  paint.fillText(scene.label, box.x + box.width / 2, box.y + box.height - 6, box.width);
}

function trace(paint, points) {
  paint.beginPath();
  for (const [u, v] of points) paint.lineTo(u, v);
}

function visibleFaces(panels, seen) { // from back to front, each with its brightness
  return panels.flatMap(({ part, corners, wet }) => {
    const points = corners.map((corner) => seen(corner, part)), [a, b, c, d] = points, normal = cross(minus(c, a), minus(d, b));
    if (normal[2] >= 0) return [];
    return { part, wet, points, distance: a[2] + b[2] + c[2] + d[2], light: 0.68 - 0.32 * dot(normal, [0.55, 0.6, 0.58]) / Math.hypot(...normal) };
  }).sort((a, b) => b.distance - a.distance);
}

function drawFaces(paint, faces, colour) {
  const [steel, tower] = ["steel", "tower"].map((name) => colour(name).match(/\w\w/g).map((hex) => parseInt(hex, 16)));
  paint.lineWidth = 0.5; paint.lineJoin = "bevel"; // the edges close the seams between panels
  for (const { part, points, light } of faces) {
    paint.fillStyle = paint.strokeStyle = `rgb(${(part === "hull" ? steel : tower).map((v) => Math.round(v * light))})`;
    trace(paint, points);
    paint.fill(); paint.stroke();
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
  const heading = (position.heading ?? 0) * Math.PI / 180, [c, s] = [Math.cos(heading), Math.sin(heading)], strips = 36;
  const station = (j) => -reach + 2 * reach * j / strips;
  const elevation = Array.from({ length: strips + 1 }, (_, j) => swell.reduce(
    (sum, [omega, k, size, phase]) => sum + enlarged * size * Math.cos(omega * view.time - k * station(j) + phase), 0));
  for (let j = 0; j < strips; j++) {
    const corner = (i, side) => to([station(i) * c - side * reach * s, station(i) * s + side * reach * c, elevation[i]]);
    trace(paint, [corner(j, -1), corner(j, 1), corner(j + 1, 1), corner(j + 1, -1)]);
    paint.globalAlpha = Math.min(Math.max(0.3 + 1.2 * (elevation[j + 1] - elevation[j]) * strips / (2 * reach), 0.14), 0.6);
    paint.fillStyle = colour("sea"); paint.fill();
  }
  paint.globalAlpha = 1;
}

function drawStill(paint, to, reach, colour) {
  trace(paint, [[-1, -1], [1, -1], [1, 1], [-1, 1]].map(([x, y]) => to([x * reach, y * reach, 0])));
  paint.globalAlpha = 0.3; paint.fillStyle = colour("sea"); paint.fill(); paint.globalAlpha = 1;
}

function draw(now) {
  const canvas = at("scene"), paint = canvas.getContext("2d"), ratio = devicePixelRatio || 1, style = getComputedStyle(document.documentElement);
  const [width, height] = [canvas.clientWidth, canvas.clientHeight];
  if (canvas.width !== Math.round(width * ratio)) { canvas.width = Math.round(width * ratio); canvas.height = Math.round(height * ratio); }
  if (view.running) view.time += Math.min((now - view.last) / 1000, 0.1);
  view.last = now;
  requestAnimationFrame(draw);
  const menus = ["case", "motion", "scale", "zoom"].map((id) => at(id).value);
  const state = JSON.stringify([width, height, ratio, view.time, view.turn, view.up, position, menus, style.getPropertyValue("--ink")]);
  if (state === view.drawn) return; // a paused scene costs no time
  view.drawn = state;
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

function showModes() { // a mode is known by its name, because its place changes with the load case
  const modes = operating.find(Boolean)?.modes ?? [], mode = modes.find(({ name }) => name === chosenMode);
  const speed = (period) => (period < 5 ? `${(1 / period).toPrecision(3)} Hz` : `${period.toFixed(1)} s`);
  at("motion").replaceChildren(new Option("in this sea and wind", ""), ...modes.map((m) => new Option(`${m.label}, ${speed(m.period)}, damping ${(100 * m.damping).toFixed(1).replace("-", "−")} %`, m.name)));
  at("motion").value = mode?.name ?? "";
  at("motion-note").textContent = !mode ? `${chosenMode ? "This load case lacks the chosen mode. " : ""}Only the platform's motion is drawn.`
    : mode.drawn ? "The size and the speed of a mode are not to scale."
      : "The part that leads this mode is not drawn; only platform, tower and rotor move.";
}

DESIGNS.forEach((design) => prepareScene(design.scene));
at("designs").hidden = DESIGNS.length < 2;
at("designs").innerHTML = DESIGNS.map((d, k) => `<span class="design ${COLOURS[k]}"></span>`).join("");
[...at("designs").children].forEach((item, k) => { item.textContent = DESIGNS[k].title; });
at("duration").textContent = [...new Set(DESIGNS.map((design) => `${design.duration} s`))].join(" and ");
at("case").append(...CASES.map((name, index) => new Option(name, index)));
if (FROM_INDEX) Object.assign(at("index"), { href: "../index.html", hidden: false });
makeTable();
listenToView();
at("controls").addEventListener("input", ({ target }) => (target.id === "case" ? chooseCase(target.value) : moveSlider(target.id)));
at("restore").addEventListener("click", () => chooseCase(at("case").value));
at("jump").addEventListener("click", () => moveTo(offered));
at("motion").addEventListener("change", () => { chosenMode = at("motion").value; showModes(); writeAddress(); });
addEventListener("resize", showPlots);
addEventListener("hashchange", followAddress);
followAddress();
draw(performance.now());
