import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { deflateSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { temporaryFolder } from '#test/integration/support/folders'
import { leaksIn, PLANTED, storedIn } from './leaks'

test('a secret is found in a file, and in the compressed cells of a database', () => {
  const directory = temporaryFolder()
  const packed = (secret: string): Buffer => deflateSync(`${secret} `.repeat(20))
  const database = new DatabaseSync(path.join(directory, 'history.db'))
  const cells = {
    blobs: packed(PLANTED.setting),
    checked: Buffer.concat([Buffer.alloc(4), packed(PLANTED.statement)]),
    texts: packed(PLANTED.value).toString('base64'),
    clean: packed('?'),
  }
  for (const [table, cell] of Object.entries(cells)) {
    database.exec(`create table ${table} (cell)`)
    database.prepare(`insert into ${table} values (?)`).run(cell)
  }
  database.close()
  writeFileSync(path.join(directory, 'audit.log'), `password=${PLANTED.login}`)

  expect(leaksIn(storedIn(directory)).map((leak) => leak.split(':')[0])).toEqual([
    'audit.log',
    'history.db, table blobs',
    'history.db, table checked',
    'history.db, table texts',
  ])
})
