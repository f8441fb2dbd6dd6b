// Calls the node's JSON API. The token stays in this tab and is sent only in a header, so a page of
// another site cannot make the browser use it.

export const hasToken = () => sessionStorage.getItem("token") !== null;

export function setToken(token) {
  if (token) sessionStorage.setItem("token", token);
  else sessionStorage.removeItem("token");
}

// A grain's state may hold integers with more digits than a number of JavaScript has.
function keepLargeIntegers(_, value, context) {
  const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value);
  return isRounded && /^-?\d+$/.test(context?.source) ? BigInt(context.source) : value;
}

// Throws an Error with the node's message and the `status`, which is absent without a response.
async function call(method, endpoint, parameters) {
  const query = new URLSearchParams(parameters);
  const response = await fetch(method === "GET" ? `api/${endpoint}?${query}` : `api/${endpoint}`, {
    method,
    body: method === "GET" ? null : query,
    headers: hasToken() ? { authorization: `Bearer ${sessionStorage.getItem("token")}` } : {},
    signal: AbortSignal.timeout(endpoint === "cluster" ? 4000 : 30000),
  });
  const result = JSON.parse(await response.text(), endpoint.startsWith("grain") ? keepLargeIntegers : null);
  if (!response.ok) throw Object.assign(new Error(result.error), { status: response.status });
  return result;
}

export const get = (endpoint, parameters) => call("GET", endpoint, parameters);
export const post = (endpoint, parameters) => call("POST", endpoint, parameters);
