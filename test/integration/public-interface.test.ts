/**
 * Nothing of the documented interface disappears by accident. `data/interface/` has that of 0.7.0, and what each later
 * release adds. Remove a line only with an upgrade step in the changelog. To record a release:
 *
 *     RECORD_INTERFACE=0.7.0 npx vitest run --project integration public-interface
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { etcdInstalled } from './support/etcd-cluster'
import { describeBehaviour, describeCommands, describeSchemas } from './support/public-interface'

const SNAPSHOTS = path.join(import.meta.dirname, 'data', 'interface')
const release = process.env['RECORD_INTERFACE']

const promisedOf = (kind: string): ReadonlySet<string> =>
  new Set(
    readdirSync(SNAPSHOTS)
      .filter((name) => name.endsWith(`.${kind}.txt`))
      .flatMap((name) => readFileSync(path.join(SNAPSHOTS, name), 'utf8').split('\n').filter(Boolean)),
  )

function compare(kind: string, lines: readonly string[]): void {
  const [promised, found] = [promisedOf(kind), new Set(lines)]
  if (release !== undefined) {
    const added = [...found].filter((line) => !promised.has(line))
    writeFileSync(path.join(SNAPSHOTS, `${release}.${kind}.txt`), added.map((line) => `${line}\n`).join(''), {
      flag: 'a',
    })
  }
  const missing = [...promised].filter((line) => !found.has(line))
  expect(missing, missing.join('\n')).toEqual([])
}

test('every command and flag remains', async () => {
  compare('commands', await describeCommands())
})

test('every key of the configuration file and route of the API remains', () => {
  compare('schemas', describeSchemas())
})

test.skipIf(!etcdInstalled())('every exit code, JSON key, HTTP route and metric remains', async () => {
  compare('behaviour', await describeBehaviour(promisedOf('behaviour')))
})
