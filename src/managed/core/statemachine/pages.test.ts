import { expect, test } from 'vitest'
import { ByteWriter, seededRandom } from '#core/base'
import { Pages } from './pages'

test('pages behave like a map as they split, shrink and disappear, and serialize as a plain list of pairs', () => {
  const random = seededRandom(1)
  const pages = new Pages()
  const map = new Map<string, Uint8Array>()
  for (const deletions of [0.1, 0.5, 1, 0.1]) {
    for (let step = 0; step < 4_000; step++) {
      const key = `ké${random.integer(0, 300)}`
      const value = new Uint8Array(random.integer(0, step % 50 === 0 ? 20_000 : 300)).fill(step)
      if (random.next() < deletions) for (const each of [pages, map]) each.delete(key)
      else for (const each of [pages, map]) each.set(key, value)
      expect(pages.get(key)?.length).toBe(map.get(key)?.length)
    }
    const sorted = [...map].sort(([one], [other]) => (one < other ? -1 : 1))
    expect([...pages.from('ké2')].join()).toBe(sorted.filter(([key]) => key >= 'ké2').join())
    const [saved, plain] = [new ByteWriter(), new ByteWriter()]
    pages.save(saved)
    expect(saved.bytes.join()).toBe(plain.list(sorted, ([key, value]) => plain.text(key).sized(value)).bytes.join())
  }
})
