/** Releases up to 0.7 wrote their tar archives without a library, all in the same way. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { restoreBackup } from '#console/archive'
import { unpackDataDirectory } from './support/data-directories'
import { temporaryFolder } from './support/folders'

test('a backup by eb12da35f restores the data directory that it was made of, byte for byte', async () => {
  const [original, restored] = [unpackDataDirectory('eb12da35f'), temporaryFolder()]
  const archive = path.join(import.meta.dirname, 'data', 'eb12da35f.tgz')
  const [findNoDamage, redactNothing] = [() => null, () => Promise.resolve()]
  const result = await restoreBackup(restored, archive, 0, findNoDamage, redactNothing)
  expect(result).toMatchObject({ value: { version: '0.7.0' } })
  const files = result.ok ? result.value.files : []
  expect(files).toEqual(expect.arrayContaining(['clusters.json', 'audit.log', 'history.db']))
  const isSame = (name: string) =>
    readFileSync(path.join(restored, name)).equals(readFileSync(path.join(original, name)))
  expect(files.filter((name) => !isSame(name))).toEqual([])
})
