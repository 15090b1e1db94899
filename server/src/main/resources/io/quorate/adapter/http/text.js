// Shows numbers and bytes to people.

import {element} from "./dom.js";

// Makes a formatter leave an unknown value undefined.
const ifKnown = format => value => Number.isFinite(value) ? format(value) : undefined;

const GROUPED = new Intl.NumberFormat("en-US");

export const whole = ifKnown(GROUPED.format);

export const capitalized = word => word[0].toUpperCase() + word.slice(1);

export const timeOfDay = millis => new Date(millis).toTimeString().slice(0, 8);

export const sum = (all, figure) => all.reduce((total, one) => total + figure(one), 0);

// The first few of a list, for a sentence.
export function some(all, separator = ", ") {
  return all.slice(0, 3).join(separator) + (all.length > 3 ? `${separator}and ${whole(all.length - 3)} more` : "");
}

export function counted(number, one) {
  return `${whole(number)} ${one}${number === 1 ? "" : "s"}`;
}

export const size = ifKnown(bytes => {
  if (bytes < 1024) return bytes + " B";
  const units = ["KiB", "MiB", "GiB", "TiB"];
  let unit = -1;
  let value = bytes;
  do { value /= 1024; unit++; } while (value >= 1024 && unit < 3);
  return value.toFixed(value < 10 ? 1 : 0) + " " + units[unit];
});

export const rate = ifKnown(value => value < 10 && value > 0 ? value.toFixed(1) : whole(Math.round(value)));

// By how much a counter has grown in a second; undefined if a reading is missing, or the counter fell.
export function growth(count, earlierCount, millis) {
  const perSecond = (count - earlierCount) * 1000 / millis;
  return Number.isFinite(perSecond) && perSecond >= 0 ? perSecond : undefined;
}

export const milliseconds = ifKnown(value => {
  if (value === 0) return "0 ms";
  if (value < 1) return value.toFixed(2) + " ms";
  return value < 100 ? value.toFixed(1) + " ms" : whole(Math.round(value)) + " ms";
});

export function seconds(value) {
  return value < 1 ? Math.round(value * 1000) + " ms" : value.toFixed(1) + " s";
}

export function bytesOf(base64) {
  const text = atob(base64.replaceAll("-", "+").replaceAll("_", "/"));
  return Uint8Array.from(text, character => character.charCodeAt(0));
}

export function base64Of(bytes) {
  const text = Array.from(bytes, byte => String.fromCharCode(byte)).join("");
  return btoa(text).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

// The text of these bytes, or undefined if they are not UTF-8.
export function textOf(bytes, isCut) {
  try {
    return new TextDecoder("utf-8", {fatal: true, ignoreBOM: true}).decode(bytes, {stream: isCut});
  } catch {
    return undefined;
  }
}

// Characters that are invisible, or would change the direction of the text around them.
const UNSEEN = /([\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff])/;

// Shows text as it is. Bytes that are not text, and invisible characters, appear as escapes in
// another colour. If a cut value ends within a character, that character is left out.
export function shown(bytes, isCut) {
  const fragment = document.createDocumentFragment();
  const text = textOf(bytes, isCut);
  if (text === undefined) {
    fragment.append(...hexed(bytes));
    return fragment;
  }
  text.split(UNSEEN).forEach((part, index) => {
    fragment.append(index % 2 === 0 ? part : escaped("\\u", part.charCodeAt(0), 4));
  });
  return fragment;
}

// Shows runs of printable ASCII as text, and each other byte as an escape.
function hexed(bytes) {
  const parts = [];
  let run = "";
  for (const byte of bytes) {
    if (byte >= 0x20 && byte < 0x7f) {
      run += String.fromCharCode(byte);
    } else {
      parts.push(run, escaped("\\x", byte, 2));
      run = "";
    }
  }
  return [...parts, run];
}

function escaped(mark, code, digits) {
  return element("span", "escape", mark + code.toString(16).padStart(digits, "0"));
}
