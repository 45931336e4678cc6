import { expect, it, vi } from 'vitest'
import { openTextFile } from './desktop'

it('lets a browser offer the kind of file that the page asks for', async () => {
  let offered = ''
  const click = vi.spyOn(HTMLInputElement.prototype, 'click').mockImplementation(function (this: HTMLInputElement) {
    offered = this.accept
    this.dispatchEvent(new Event('cancel'))
  })
  expect([await openTextFile('Open a scenario', ['.json']), offered]).toEqual([{ ok: true, value: null }, '.json'])
  click.mockRestore()
})
