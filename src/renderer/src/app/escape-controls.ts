/** Keeps bidirectional overrides in names, keys and members' messages from reordering the page. */
import { escapeControls } from '#core/base'

function escapeWithin(node: Node): void {
  // One test of the whole subtree spares the walk for ordinary text.
  const text = node.textContent ?? ''
  const escaped = escapeControls(text)
  if (escaped === text) return
  if (node.nodeType === Node.TEXT_NODE) node.nodeValue = escaped
  else node.childNodes.forEach(escapeWithin)
}

/**
 * Escapes control characters in all text below `root`, before it is painted. Only the display changes: the values that
 * identify a cluster or a key stay exact.
 */
export function escapeControlsBelow(root: Node): void {
  new MutationObserver((changes) => {
    for (const { type, target, addedNodes } of changes)
      if (type === 'characterData') escapeWithin(target)
      else addedNodes.forEach(escapeWithin)
  }).observe(root, { subtree: true, childList: true, characterData: true })
}
