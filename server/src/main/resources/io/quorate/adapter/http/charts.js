// Draws the calls and the latencies of some members, for up to five minutes.

import {below, card, element, withAttributes} from "./dom.js";
import {currentP99, currentRate, history, latency, p99In, rateIn} from "./load.js";
import {rate, some, timeOfDay, whole} from "./text.js";

const WIDTH = 600;
const HEIGHT = 100;

const CHARTS = [
  {id: "calls", title: "Calls a second", unit: "", format: rate, valueIn: rateIn, current: currentRate,
    series: {reads: "reads", writes: "writes"}},
  {id: "latency", title: "p99 latency", unit: " ms", format: latency, valueIn: p99In, current: currentP99,
    series: {reads: "reads", writes: "writes", syncs: "fsync"}},
];

function svg(name, attributes, ...children) {
  const made = withAttributes(document.createElementNS("http://www.w3.org/2000/svg", name), attributes);
  made.append(...children);
  return made;
}

// The top of the scale: a round number whose half is round too.
function ceiling(value) {
  if (value <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 3, 4, 6, 8, 10].map(step => step * power).find(step => step >= value);
}

// Splits a line into runs of points, with a gap wherever a value is missing.
function runs(points) {
  const found = [[]];
  for (const point of points) {
    if (Number.isFinite(point[1])) found.at(-1).push(point);
    else found.push([]);
  }
  return found.filter(run => run.length);
}

function line(values, top, index) {
  const all = runs(values.map((value, x) => [x * WIDTH / (values.length - 1), HEIGHT * (1 - value / top)]));
  const path = run => "M" + run.map(([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`).join("L") + "h0.1";
  return svg("g", {class: `series${index}`},
    svg("path", {class: "area", d: all.map(run => `${path(run)}V${HEIGHT}H${run[0][0].toFixed(1)}Z`).join("")}),
    svg("path", {class: "line", d: all.map(path).join("")}));
}

// An invisible column over each slot, whose tooltip has the slot's values.
function tooltips(chart, slots, lines) {
  const width = WIDTH / (slots.length - 1);
  return slots.map((slot, x) => {
    const values = Object.values(chart.series).map((name, index) => `${name} ${chart.format(lines[index][x]) ?? "–"}`);
    return svg("rect", {x: (x - 0.5) * width, width, height: HEIGHT},
      svg("title", {}, [timeOfDay(slot.at), ...values].join("\n")));
  });
}

function plot(chart, slots) {
  const lines = Object.keys(chart.series).map(kind => slots.map(slot => chart.valueIn([slot], [kind])));
  const top = ceiling(Math.max(0, ...lines.flat().filter(Number.isFinite)));
  const picture = svg("svg", {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", "aria-hidden": true},
    svg("path", {class: "grid", d: [0, HEIGHT / 2, HEIGHT].map(y => `M0,${y}H${WIDTH}`).join("")}),
    ...lines.map((values, index) => line(values, top, index)),
    ...tooltips(chart, slots, lines));
  const times = slots.length ? [slots[0].at, (slots[0].at + slots.at(-1).at) / 2, slots.at(-1).at] : [];
  return element("div", "plot",
    element("div", "values", [top, top / 2, 0].map(value => element("span", "", whole(value) + chart.unit))),
    picture,
    element("div", "times", times.map(at => element("span", "", timeOfDay(at)))));
}

export function charts(ids, note) {
  const {slots, incomplete} = history(ids);
  return CHARTS.map(chart => card({id: chart.id, title: chart.title, note, className: "half"},
    element("ul", "legend", Object.entries(chart.series).map(([kind, name], index) =>
      element("li", `series${index}`, name + " ", element("b", "", chart.format(chart.current(ids, [kind])) ?? "–")))),
    plot(chart, slots),
    incomplete.length > 0 && element("p", "", below(`The figures of ${some(incomplete)} are missing for some or all of this time.`))));
}
