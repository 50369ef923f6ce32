// Look-up of solved load cases. Nothing is interpolated, and no statistic is computed here.
// DATA is what fowtio wrote; nothing here touches the page.
const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+/";
const DIGITS = Object.fromEntries([...LETTERS].map((letter, digit) => [letter, digit]));

function decode({ data, shape, scale, power }) { // the inverse of `encoded` in data.py
  const values = Float64Array.from({ length: data.length / 2 }, (_, i) => {
    const level = (64 * DIGITS[data[2 * i]] + DIGITS[data[2 * i + 1]]) / 2047 - 1;
    return level ** power * scale[Math.floor(i / shape[shape.length - 1])];
  });
  return Object.assign(values, { shape });
}

function prepare(design) { // once, before anything is shown
  for (const operating of design.operating) {
    const { omega, lines } = operating;
    operating.weight = omega.map((w, n) => ((omega[n + 1] ?? w) - (omega[n - 1] ?? w)) / 2);
    if (lines) operating.lines = { shape: decode(lines.shape), rates: decode(lines.rates) };
  }
}

// A point is a load case of the study with its variations. A position holds the value of every slider.
function solvedAt(point, position) { // undefined if this design has no solution there
  return point.solved.find((solved) => Object.entries(solved.position).every(([name, value]) => value === position[name]));
}

function stops(positions, name) { // the values of a slider
  return [...new Set(positions.map((position) => position[name]))].sort((a, b) => a - b);
}

function moved(positions, from, name, value) { // the solved position with this value that moves the other sliders least
  const distance = (to) => Object.keys(from).reduce((sum, key) => sum + (to[key] === from[key] ? 0 : 1000 + Math.abs(to[key] - from[key])), 0);
  return positions.filter((to) => to[name] === value).reduce((best, to) => (distance(to) < distance(best) ? to : best));
}

function slid(positions, from, name, value) { // the solved position nearest to this value on the way there, with the other sliders fixed
  const direction = Math.sign(value - from[name]), gap = (to) => Math.abs(to[name] - value);
  const reachable = positions.filter((to) => Math.sign(to[name] - from[name]) === direction && Object.keys(from).every((key) => key === name || to[key] === from[key]));
  return reachable.reduce((best, to) => (best === from || gap(to) < gap(best) ? to : best), from);
}

function respond(design, point, ...sliders) { // statistics and spectra by channel; sliders not given are those of the load case
  const solved = solvedAt(point, Object.assign({}, point.position, ...sliders));
  if (!solved) return [];
  const { channels, omega } = design.operating[solved.operating];
  const [spectrum, fromWaves, transfer] = [solved.spectrum, solved.fromWaves ?? solved.spectrum, solved.transfer].map(decode);
  return channels.map((name, c) => {
    const row = (values) => values.slice(c * omega.length, (c + 1) * omega.length), [mean, std, maximum, minimum, del] = solved.statistics[c];
    return { name, mean, std, maximum, minimum, del, omega, spectrum: row(spectrum), fromWaves: row(fromWaves), transfer: row(transfer) };
  });
}
