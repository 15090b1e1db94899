// Signing in, while users are on. The token or API key lies in this tab's sessionStorage, and
// travels as a header. A cookie would also go to the other ports of this host.

import {NO_ANSWER, showNotice} from "./banner.js";
import {byId, write} from "./dom.js";

const SECRET = "quorate-secret";
const AGAIN_MILLIS = 2000;

export const pause = () => new Promise(go => setTimeout(go, AGAIN_MILLIS));

function send(path, options) {
  const secret = sessionStorage.getItem(SECRET);
  const headers = {...options?.headers, ...(secret && {Authorization: `Bearer ${secret}`})};
  return fetch(path, {...options, headers});
}

// A new page shows nothing of what the last user has seen.
function signOut() {
  sessionStorage.removeItem(SECRET);
  location.reload();
}

// As fetch, for the user who has signed in. If that has ended, the page asks again.
export async function request(path, options) {
  const answer = await send(path, options);
  if (answer.status === 401) signOut();
  return answer;
}

// Reads the JSON of a route. The error of a refusal has the HTTP status as its cause.
export async function query(route, parameters, options) {
  const answer = await request(`/console/${route}?${new URLSearchParams(parameters)}`, options);
  const body = await answer.text();
  if (!answer.ok) throw new Error(body.trim(), {cause: answer.status});
  return JSON.parse(body);
}

async function secretOfForm() {
  const key = byId("api-key").value.trim();
  if (!/^[\w.-]*$/.test(key)) throw new Error("This is not an API key.");
  if (key) return key;
  const body = new URLSearchParams({user: byId("user").value.trim(), password: byId("password").value});
  const answer = await fetch("/console/sign-in", {method: "POST", body});
  if (!answer.ok) throw new Error((await answer.text()).trim());
  return (await answer.json()).token;
}

// Shows the form until it has given a secret.
function askForSecret() {
  const form = byId("sign-in");
  form.hidden = false;
  byId("user").focus();
  return new Promise(done => {
    form.onsubmit = async event => {
      event.preventDefault();
      write("sign-in-failure", "");
      try {
        sessionStorage.setItem(SECRET, await secretOfForm());
        form.reset();
        done();
      } catch (failure) {
        byId("password").value = "";
        write("sign-in-failure", failure.message, "bad");
      }
    };
  });
}

// Waits until the node lets this page in. Returns who the user is, and whether keys may be changed.
export async function openSession() {
  for (let isTyped = false; ;) {
    try {
      const answer = await send("/console/session");
      const text = (await answer.text()).trim();
      showNotice("bad", answer.ok || answer.status === 401 ? "" : text);
      if (answer.ok) return begin(JSON.parse(text));
      document.body.classList.add("signed-out");
      if (answer.status !== 401) {
        await pause();
        continue;
      }
      sessionStorage.removeItem(SECRET);
      if (isTyped) write("sign-in-failure", "This API key or token is not valid.", "bad");
      await askForSecret();
      isTyped = true;
    } catch {
      showNotice("bad", NO_ANSWER);
      await pause();
    }
  }
}

function begin(session) {
  document.body.classList.remove("signed-out");
  byId("sign-in").hidden = true;
  byId("account").hidden = !session.user;
  byId("account-name").textContent = session.user;
  byId("sign-out").addEventListener("click", () => {
    // The address may name a keyspace and a key. It stays only if a token ends, for the same user.
    history.replaceState(null, "", location.pathname);
    signOut();
  });
  return session;
}
