// Marks the entry of the contents whose section is in view.
const links = new Map([...document.querySelectorAll("nav a[href^='#']")].map((link) => [link.hash.slice(1), link]));
const watcher = new IntersectionObserver((entries) => {
  for (const { isIntersecting, target } of entries) {
    if (!isIntersecting) continue;
    links.forEach((link) => link.removeAttribute("aria-current"));
    const link = links.get(target.id), list = link.closest("ol");
    link.setAttribute("aria-current", "true");
    list.scrollTo({ left: link.offsetLeft - 40, top: link.offsetTop - list.clientHeight / 2 });
  }
}, { rootMargin: "-15% 0px -80% 0px" });
links.forEach((_, id) => watcher.observe(document.getElementById(id)));

// The address holds the chosen load case, and whether the reader came from an index page.
const query = new URLSearchParams(location.search);
if (query.has("index")) {
  document.querySelector("#index a").href = "../index.html";
  document.getElementById("index").hidden = false;
}

function linkExplorer(name) {
  for (const link of document.querySelectorAll("a.explorer")) {
    link.search = query.has("index") ? "index" : "";
    link.hash = name ? new URLSearchParams({ case: name }) : "";
  }
}

// The selector hides the sections, rows and curves of the other load cases. Print shows all of them.
function addCaseSelector() {
  const sections = [...document.querySelectorAll("section[data-case]")];
  const cases = new Set(sections.map((section) => section.dataset.case));
  if (cases.size < 2) return;
  const label = document.createElement("label"), menu = document.createElement("select");
  label.id = "case";
  label.append("Load case ", menu);
  menu.append(new Option("All", ""), ...[...cases].map((name) => new Option(name, name)));
  document.querySelector("nav").prepend(label);

  // What belongs to none of the selector's load cases, such as a decay test, is always shown.
  const parts = [...document.querySelectorAll("[data-case], [data-cases]")]
    .map((element) => [element, element.dataset.cases ? JSON.parse(element.dataset.cases) : [element.dataset.case]])
    .filter(([, names]) => names.some((name) => cases.has(name)));
  const isOther = (element) => element.classList.contains("other-case");
  const hideWith = (element, members) => element.classList.toggle("other-case", members.length > 0 && [...members].every(isOther));

  function show(name) {
    menu.value = name;
    for (const [element, names] of parts) element.classList.toggle("other-case", name !== "" && !names.includes(name));
    for (const section of sections) hideWith(links.get(section.id).parentElement, [section]);
    for (const table of TABLES) hideWith(table, table.querySelectorAll("tbody tr"));
    for (const chart of document.querySelectorAll(".chart:has([data-case])")) {
      chart.querySelectorAll(".legend span").forEach((entry, key) => hideWith(entry, chart.querySelectorAll(`path[data-key="${key}"]`)));
      hideWith(chart.closest("figure"), chart.querySelectorAll("path[data-key]"));
    }
    fitTables();
    linkExplorer(name);
  }
  function choose(name) {
    show(name);
    if (name) query.set("case", name); else query.delete("case");
    if (location.protocol !== "about:") history.replaceState(null, "", `?${query}${location.hash}`); // a frame without address has none
  }
  function followAddress() { // a link may lead into another load case
    const target = document.getElementById(location.hash.slice(1)), hidden = target?.closest(".other-case");
    if (!hidden) return;
    choose(hidden.dataset.case ?? "");
    target.scrollIntoView();
  }
  menu.addEventListener("change", () => { // the reader stays in the same part of the report
    const read = [...document.querySelectorAll("section")].find((section) => section.getBoundingClientRect().bottom > 100);
    const top = read.getBoundingClientRect().top, kind = (section) => section.classList.contains("screen");
    choose(menu.value);
    const same = isOther(read) ? sections.find((section) => !isOther(section) && kind(section) === kind(read)) : read;
    if (same) scrollBy({ top: same.getBoundingClientRect().top - top, behavior: "instant" });
    if (document.getElementById(location.hash.slice(1))?.closest(".other-case")) history.replaceState(null, "", location.search);
  });
  addEventListener("hashchange", followAddress);
  if (cases.has(query.get("case"))) show(query.get("case"));
  followAddress();
}
linkExplorer("");
addCaseSelector();

const hints = [...document.querySelectorAll(".hint span")];
for (const hint of hints) hint.hidden = !document.querySelector(hint.dataset.for);
document.querySelector(".hint").hidden = hints.every((hint) => hint.hidden);
