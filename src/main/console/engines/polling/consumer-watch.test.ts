import { expect, test } from 'vitest'
import { ConsumerWatch } from './consumer-watch'

/** A letter is 10 s. `c`: a consumer keeps up. `.`: the queue grows. `!`: with abandoned deliveries. `-`: it rests. */
function firstWarningAt(story: string, abandonedForMs = 0): number {
  const watch = new ConsumerWatch('test.lost')
  let ready = 0
  return story.split('').findIndex((letter, at) => {
    ready = letter === 'c' ? 0 : letter === '-' ? ready : ready + 370
    const sample = { id: 'q', hasConsumers: letter === 'c', ready, ...(letter === '!' && { abandonedForMs }) }
    return watch.readings([sample], 10_000 * at).length > 0
  })
}

test.each([
  ['a resident consumer leaves', 'cccc..........', 10],
  ['a consumer abandons its deliveries', 'c!!!!!!!!', 7],
  ['a queue never had a consumer', '....................', -1],
  ['nothing is published any more', 'cccc.--------------', -1],
  ['a batch empties the queue and leaves', 'c..........cc..........c..........', -1],
  ['a batch lingers, or leaves its prefetch behind', '........cccc!!!!!!!!!!cccc..........', -1],
  ['that batch stays away for twice its usual time', '....cccc............', 16],
])('%s', (_name, story, at) => expect(firstWarningAt(story)).toBe(at))

test('a console that attaches later goes by the age of the abandoned deliveries', () =>
  expect(firstWarningAt('!', 90_000)).toBe(0))
