/** The tests create their users with the statements that the guide tells operators to paste. */
import { readFileSync } from 'node:fs'
import path from 'node:path'

const SECTIONS = readFileSync(path.join(import.meta.dirname, '../../../../docs/guide/privileges.md'), 'utf8').split(
  '\n## ',
)

/** Returns the lines of an engine's section that match `pattern`, with the password filled in. */
export function grantsOf(engine: string, pattern: RegExp, password: string): string[] {
  const lines = SECTIONS.find((section) => section.startsWith(engine))?.split('\n') ?? []
  const grants = lines.filter((line) => pattern.test(line))
  if (grants.length === 0) throw new Error(`The guide has no grant for ${engine} that matches ${String(pattern)}.`)
  return grants.map((line) => line.replace(/(?<=['>])PASSWORD/, password))
}

/** The same for a page of the reference, such as `operations/redis`. */
export const grantsOfReference = (page: string, password: string): string[] =>
  (
    readFileSync(path.join(import.meta.dirname, `../../../../docs/reference/${page}.md`), 'utf8').match(
      /^(ACL |CREATE |GRANT |db\.|kafka-acls).*/gm,
    ) ?? []
  ).map((line) => line.replace(/(?<=['>])PASSWORD/, password))
