import { expect, test } from 'vitest'
import { escapeControlsBelow } from './escape-controls'

test('an override is shown as an escape, in new and in changed text', async () => {
  const root = document.body.appendChild(document.createElement('div'))
  escapeControlsBelow(root)
  const text = document.createTextNode('a\u202eb')
  const row = document.createElement('p')
  row.append(text)
  root.append(row)
  await expect.poll(() => root.textContent).toBe(String.raw`a\u202eb`)
  text.nodeValue = 'c\u2067d'
  await expect.poll(() => root.textContent).toBe(String.raw`c\u2067d`)
})
