import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it, test } from 'vitest'
import { seededRandom } from '#core/base'
import { temporaryFolder } from '#test/integration/support/folders'
import { generateKnownHosts, makeServerKeys, pick, HOST_ENDPOINTS } from './generated.fixture'
import { fingerprint } from './keys'
import { knownHostsName } from './names'
import { parseKnownHosts } from './parse'
import { findKeys } from './check-key'
import { installed } from '#test/integration/engines/support/servers'

const keys = makeServerKeys()
const FILES = 300
/** How ssh-keygen writes markers. */
const MARKERS = { revoked: 'REVOKED', 'cert-authority': 'CA' }
const hasKeygen = installed('openssh-client', 'ssh-keygen')

/**
 * Returns what ssh-keygen prints for each list of arguments. One shell starts all of them: it does so ten times as fast
 * as this process.
 */
function keygen(calls: readonly (readonly string[])[]): string[] {
  const input = calls.map((words) => `ssh-keygen ${words.map((word) => `'${word}'`).join(' ')} 2>&1; echo =`).join('\n')
  return spawnSync('sh', { input, encoding: 'utf8', maxBuffer: Infinity }).stdout.split('=\n')
}

test.skipIf(!hasKeygen)(`${FILES} drawn files have the same lines for a host as ssh-keygen finds`, () => {
  const folder = temporaryFolder()
  const checks = Array.from({ length: FILES }, (_, seed) => {
    const random = seededRandom(seed)
    const file = path.join(folder, `seed ${seed}`)
    writeFileSync(file, generateKnownHosts(random, keys))
    return [pick(random, HOST_ENDPOINTS), pick(random, HOST_ENDPOINTS)].map((place) => ({ file, place }))
  })
  // It refuses to hash the names of a file with broken lines.
  const hashed = keygen(checks.filter((_, seed) => seed % 3 === 0).map(([check]) => ['-H', '-f', check?.file ?? '']))
  expect(hashed.filter((output) => output.includes('updated')).length).toBeGreaterThan(FILES / 20)

  const answers = keygen(checks.flat().map(({ file, place }) => ['-l', '-F', knownHostsName(place), '-f', file]))
  let found = 0
  for (const [i, { file, place }] of checks.flat().entries()) {
    const text = readFileSync(file, 'utf8')
    const ours = findKeys(parseKnownHosts(text, file), place).named.map(({ line, marker, key }) => [
      String(line),
      marker === null ? '' : MARKERS[marker],
      fingerprint(key),
    ])
    const theirs = Array.from(
      answers[i]?.matchAll(/found: line (\d+) (.*)\n.* (SHA256:\S+)/g) ?? [],
      ([, ...parts]) => parts,
    )
    expect(ours, `${path.basename(file)}: ${knownHostsName(place)} in\n${text}`).toEqual(theirs)
    found += ours.length
  }
  expect(found).toBeGreaterThan(FILES)
})

it('a line too long for any key is skipped, the next one is read', () => {
  const text = `db1,${'x'.repeat(100_000)} ${keys[0].text}\ndb1 ${keys[1].text}`
  expect(parseKnownHosts(text, 'known_hosts').map(({ line }) => line)).toEqual([2])
})
