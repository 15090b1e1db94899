// Builds the elements that all pages share. Data becomes text nodes, and is never parsed as HTML.

export const byId = id => document.getElementById(id);

// Children may be nested in arrays. Those that are undefined or false are left out.
const present = children => children.flat(Infinity).filter(child => child !== undefined && child !== false);

export function element(name, className, ...children) {
  const made = document.createElement(name);
  if (className) made.className = className;
  made.append(...present(children));
  return made;
}

// Sets the attributes whose values are neither undefined nor false.
export function withAttributes(node, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== undefined && value !== false) node.setAttribute(name, value);
  }
  return node;
}

export function write(id, text, className) {
  patch(byId(id), text);
  byId(id).className = className || "";
}

// Gives a parent these children by changing only what differs, so that the focus, the selection and
// the scroll positions survive an update. Event listeners of the new children are lost.
export function patch(parent, ...children) {
  const old = [...parent.childNodes];
  const wanted = present(children).map(child => child instanceof Node ? child : new Text(child));
  wanted.forEach((node, index) => {
    if (!old[index]) parent.append(node);
    else if (old[index].nodeName !== node.nodeName) old[index].replaceWith(node);
    else if (!old[index].isEqualNode(node)) copy(node, old[index]);
  });
  old.slice(wanted.length).forEach(node => node.remove());
}

function copy(from, to) {
  if (from instanceof Text) {
    to.data = from.data;
    return;
  }
  for (const name of to.getAttributeNames()) if (!from.hasAttribute(name)) to.removeAttribute(name);
  for (const {name, value} of from.attributes) if (to.getAttribute(name) !== value) to.setAttribute(name, value);
  patch(to, [...from.childNodes]);
}

export const link = (href, ...children) => withAttributes(element("a", "", children), {href});

export const small = text => text ? element("small", "", text) : undefined;

export const below = (text, tone = "") => text ? element("small", "below " + tone, text) : undefined;

// A tone is "good", "warn", "bad", or empty for what is neutral or unknown.
export const pill = ({word, tone}) => element("span", "pill " + tone, word);

export const isNearlyFull = (used, max) => used > 0.9 * max;

export function gauge(value, max) {
  return withAttributes(element("progress", isNearlyFull(value, max) ? "warn" : ""), {value, max, "aria-hidden": true});
}

export function card({id, title, note, className = ""}, ...children) {
  const heading = element("h2", "", title, " ", small(note));
  return withAttributes(element("section", "card " + className, heading, children), {id});
}

// A row of large figures.
export function tiles(...all) {
  return element("dl", "tiles", present(all).map(({id, title, value, tone = "", note}) => {
    const figure = withAttributes(element("b", tone + (value.length > 12 ? " long" : ""), value), {id});
    return element("div", "", element("dt", "", title), element("dd", "", figure, small(note)));
  }));
}

// A list of the values of an object under their names, without the undefined ones.
export function facts(values) {
  return element("dl", "facts", Object.entries(values).map(([name, value]) =>
    value !== undefined && element("div", "", element("dt", "", name), element("dd", "", value))));
}

// A column has a title, a function `cell` of the row, and perhaps a className and an aria `sort`.
// The first column names the row. A dash stands for an undefined cell.
export function table(label, allColumns, rows) {
  const columns = present(allColumns);
  const head = columns.map(({title, className, sort}) =>
    withAttributes(element("th", className, title), {scope: "col", "aria-sort": sort}));
  const body = rows.map(row => element("tr", "", columns.map(({cell, className}, index) =>
    withAttributes(element(index ? "td" : "th", className, cell(row) ?? "–"), {scope: !index && "row"}))));
  const made = element("table", "", element("thead", "", element("tr", "", head)), element("tbody", "", body));
  return withAttributes(element("div", "scroll", made), {tabindex: 0, role: "region", "aria-label": label});
}
