import { expect, test } from 'vitest'
import { consoleContract } from './console'
import type { Contract } from './define'
import { VERB_IDS } from './plans'

const CALLS = Object.entries(consoleContract as Contract).flatMap(([name, each]) =>
  each.kind === 'call' ? { name, ...each } : [],
)

test('each call that changes a cluster is an operation, or says why not', () => {
  // An operator's call that only a managed cluster takes cannot be about the console alone.
  const changing = CALLS.filter(
    ({ changesCluster, access, errors }) =>
      changesCluster || (access === 'operate' && errors.includes('not-a-sandbox')),
  )
  expect(changing.length).toBeGreaterThan(20)
  for (const { name, operation, errors } of changing) {
    if (operation === undefined) expect.fail(`${name} needs asOperation or withoutOperation`)
    if ('whyNot' in operation) expect(operation.whyNot, name).toMatch(/\w \w.*\.$/)
    else {
      expect(VERB_IDS, name).toEqual(expect.arrayContaining([operation.verbs[0], ...operation.verbs]))
      expect(errors, name).toContain('vetoed')
    }
  }
})
