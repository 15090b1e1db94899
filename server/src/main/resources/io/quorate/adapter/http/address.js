// The addresses of the pages, such as #/keys/default?key=user/7. Browsers do not send a fragment,
// so the names of keys stay out of the logs of proxies.

import {base64Of, bytesOf} from "./text.js";

// A key may be any bytes, so these two work on bytes, unlike encodeURIComponent.
function encode(bytes) {
  return Array.from(bytes, byte => String.fromCharCode(byte)).join("")
    .replace(/[^\w./:~-]/g, character => "%" + character.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0"));
}

function decode(text) {
  const plain = text.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  return Uint8Array.from(plain, character => character.charCodeAt(0));
}

const encodeText = text => encode(new TextEncoder().encode(text));
const decodeText = text => new TextDecoder().decode(decode(text));

// A route has a page, perhaps a name, and parameters. The parameter `key` is in base64url, as the
// node sends keys. Empty parameters are left out.
export function address({page, name, ...parameters}) {
  const query = Object.entries(parameters).filter(([, value]) => value)
    .map(([field, value]) => `${field}=${field === "key" ? encode(bytesOf(value)) : encodeText(value)}`);
  return `#/${page}${name ? "/" + encodeText(name) : ""}${query.length ? "?" + query.join("&") : ""}`;
}

export function currentRoute() {
  const [, page, name, query] = location.hash.match(/^#?\/?([^/?]*)\/?([^?]*)(.*)$/);
  const parameters = [...query.matchAll(/[?&](\w+)=([^&]*)/g)]
    .map(([, field, value]) => [field, field === "key" ? base64Of(decode(value)) : decodeText(value)]);
  return {...Object.fromEntries(parameters), page, name: decodeText(name)};
}
