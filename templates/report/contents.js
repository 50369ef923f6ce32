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

// One selector shows one load case at a time. Print and a browser without scripts show all of them.
function addCaseSelector() {
  const sections = [...document.querySelectorAll("section[data-case]")];
  const cases = new Set(sections.map((section) => section.dataset.case));
  if (cases.size < 2) return;
  const label = document.createElement("label"), menu = document.createElement("select");
  label.id = "case";
  label.append("Load case ", menu);
  for (const name of cases) menu.append(new Option(name, name));
  document.querySelector("nav").prepend(label);

  function show(name) {
    menu.value = name;
    for (const section of sections) {
      const other = section.dataset.case !== name;
      section.classList.toggle("other-case", other);
      links.get(section.id).parentElement.classList.toggle("other-case", other);
    }
  }
  function followAddress() { // a link may lead into another load case
    const section = document.getElementById(decodeURIComponent(location.hash.slice(1)))?.closest("section.other-case");
    if (!section) return;
    show(section.dataset.case);
    section.scrollIntoView();
  }
  menu.addEventListener("change", () => {
    show(menu.value);
    sections.find((section) => section.dataset.case === menu.value).scrollIntoView({ behavior: "instant" });
  });
  window.addEventListener("hashchange", followAddress);
  show(menu.value);
  followAddress();
}
addCaseSelector();
document.querySelector(".hint").hidden = !document.querySelector("figure :is(.panel, .paper)");
