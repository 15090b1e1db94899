// The cluster's state and the banners, which stand above every page.

import {byId, element, patch, write} from "./dom.js";

export const NO_ANSWER = "This node does not answer. The page continues as soon as it does.";

// An empty text hides the banner.
export function showNotice(tone, text, ...more) {
  patch(byId("notice"), text, more);
  byId("notice").className = "banner " + tone;
  byId("notice").hidden = !text;
}

export function showHealth({word, tone, explanation}) {
  write("state", word, "pill observed " + tone);
  showNotice(tone, explanation, " Run ", element("code", "", "kvctl doctor"), " for the cause and the next step.");
}

export function showPlainText({node, plainText}) {
  byId("plain-text").hidden = plainText.length === 0;
  patch(byId("plain-text"), `${node} takes plain text from other machines (ports: ${plainText.join(", ")}).`
    + " Others on the network can read and change it.");
}
