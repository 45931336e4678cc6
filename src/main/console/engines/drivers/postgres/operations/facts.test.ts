import { expect, test } from 'vitest'
import { currentLog } from './facts'

const NAMES = ['postgresql-15-main.log', 'pg-Tue.csv', 'pg-Tue.log', 'pg-Mon.csv', 'postgresql-2026-03-01_000000.json']

test.each([
  ['csvlog', 'pg-%a.log', 'pg-Tue.csv'],
  ['CSVlog, stderr', 'pg-%a.log', 'pg-Tue.log'],
  ['jsonlog,syslog', 'postgresql-%Y-%m-%d_%H%M%S.log', 'postgresql-2026-03-01_000000.json'],
  ['stderr', 'postgresql-%a.log', undefined],
  ['syslog', 'pg-%a.log', undefined],
])('the current log of %s, named %s', (destinations, template, expected) => {
  expect(currentLog(destinations, template, NAMES)).toBe(expected)
})
