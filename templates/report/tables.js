// A table that is wider than its place gets a smaller type. If that does not suffice, its rows become lists.
const LAYOUTS = ["", "tight", "stacked"], TABLES = [...document.querySelectorAll(".table")];

function fitTables() {
  let wide = TABLES.filter((box) => box.checkVisibility());
  for (const layout of LAYOUTS) { // all are changed before any is measured, so the page is laid out only three times
    for (const box of wide) box.dataset.layout = layout;
    wide = wide.filter((box) => box.scrollWidth > box.clientWidth + 1);
  }
}

for (const box of TABLES) {
  const headings = [...box.querySelectorAll("th")].map((th) => (th.firstElementChild ? `${th.firstChild.textContent}[${th.lastChild.textContent}]` : th.textContent));
  for (const cell of box.querySelectorAll("td")) cell.dataset.name = headings[cell.cellIndex];
}
let fittedWidth = innerWidth; // a telephone changes its height while it scrolls
addEventListener("resize", () => { if (innerWidth !== fittedWidth) fitTables(); fittedWidth = innerWidth; });
document.addEventListener("toggle", fitTables, true);
fitTables();
