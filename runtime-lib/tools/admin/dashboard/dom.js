// Describes elements as plain objects, and updates the document to match them. Strings always
// become text nodes, so nothing that a node reports can turn into markup.

// Besides attributes, `properties` may have event handlers such as `onclick`, a `style` object, a
// `key` that identifies the element among its siblings, and `draw(element)` for an element that
// manages its own content. Children that are null or false are left out.
export function h(tag, properties, ...children) {
  const shown = children.flat(Infinity).filter((child) => child != null && child !== false);
  return { tag, properties: properties ?? {}, children: shown };
}

function setProperties(element, properties) {
  for (const name of Object.keys({ ...element.described, ...properties })) {
    const value = properties[name];
    if (name === "key" || name === "draw" || value === element.described?.[name]) continue;
    if (name.startsWith("on")) element[name] = value;
    else if (name === "style") Object.assign(element.style, value);
    else if (value == null || value === false) element.removeAttribute(name);
    else element.setAttribute(name, value === true ? "" : value);
  }
  element.described = properties;
}

function patchChildren(parent, children) {
  const unused = [...parent.childNodes];
  const nodes = children.map((child) => {
    const at = unused.findIndex((node) =>
      node.localName === child.tag && node.described?.key === child.properties?.key);
    if (at >= 0) return unused.splice(at, 1)[0];
    return child.tag ? document.createElement(child.tag) : document.createTextNode("");
  });
  unused.forEach((node) => node.remove());
  nodes.forEach((node, index) => {
    const child = children[index];
    if (parent.childNodes[index] !== node) parent.insertBefore(node, parent.childNodes[index]);
    if (!child.tag) {
      if (node.data !== String(child)) node.data = child;
      return;
    }
    setProperties(node, child.properties);
    if (child.properties.draw) child.properties.draw(node);
    else patchChildren(node, child.children);
  });
}

// Reuses the elements that exist, so that focus, selections and typed text survive a refresh.
export function render(parent, ...children) {
  const focused = document.activeElement;
  patchChildren(parent, h("", null, children).children);
  if (focused?.isConnected && focused !== document.activeElement) {
    focused.focus({ preventScroll: true });
  }
}
