import { expect, test } from 'vitest'
import { matchPath } from './input'

test.each([
  ['/alerts/{id}/acknowledge', '/alerts/c%2Frule%2F1/acknowledge', 'c/rule/1'],
  ['/alerts/{id}/acknowledge', '/alerts/c/rule/1/acknowledge', 'c/rule/1'],
  ['/alerts/{id}/acknowledge', '/alerts/c/rule/1', null],
  ['/clusters/{name}', '/clusters/a/verbs', null],
  ['/clusters', '/clusters/a', null],
])('%s takes from %s: %s', (pattern, path, parameter) => expect(matchPath(pattern, path)).toBe(parameter))
