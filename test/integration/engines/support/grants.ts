/** The tests create their users with the statements that an engine's page shows, and its driver supplies. */
import { readFileSync } from 'node:fs'
import { inRoot } from '#scripts/setup/places.mjs'

const STATEMENT = /^(ACL |ALTER ROLE |CREATE |GRANT |db\.|etcdctl |kafka-acls|permissions: )/

function sectionsOf(engine: string): { monitoring: string; changes: string } {
  const page = readFileSync(inRoot(`docs/reference/engines/${engine}.md`), 'utf8')
  const grants = page.split('\n## ').find((section) => section.startsWith('Grants\n')) ?? ''
  const [monitoring = '', changes = ''] = grants.split(/\n### (?:Changes|Setup)\n/)
  return { monitoring, changes }
}

function linesOf(section: string, pattern: RegExp, password: string): string[] {
  const lines = section.split('\n').filter((line) => pattern.test(line))
  if (lines.length === 0) throw new Error(`The engine's page has no grant that matches ${String(pattern)}.`)
  return lines.map((line) => line.replace(/(?<=['>:])PASSWORD/, password))
}

/** Returns the statements for monitoring and the canary that match `pattern`, with the password filled in. */
export const grantsOf = (engine: string, pattern: RegExp, password: string): string[] =>
  linesOf(sectionsOf(engine).monitoring, pattern, password)

/** Returns all statements of the login for changes. */
export const operatorGrantsOf = (engine: string, password: string): string[] =>
  linesOf(sectionsOf(engine).changes, STATEMENT, password)

/** Returns the Redis login for changes on a server, a sentinel and a Cluster node, with the rights that amount to root. */
export function redisOperatorGrants(password: string): string[] {
  const lines = operatorGrantsOf('redis', password)
  const config = lines.find((line) => line.includes('+config|set'))?.replace(/^[^+]*/, '')
  return lines.slice(0, 3).map((line) => (line.includes('+sentinel') ? line : `${line} ${config}`))
}
