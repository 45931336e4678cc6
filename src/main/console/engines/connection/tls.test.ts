import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { rootCertificates } from 'node:tls'
import { expect, test } from 'vitest'
import { temporaryFolder } from '#test/integration/support/folders'
import { loadTls } from './tls'

test("the CA `system` means the system's authorities, with the name checked", async () => {
  const loaded = await loadTls({ ca: 'system', certificate: null, key: null, serverName: null, verify: 'ca' }, 0)
  expect(loaded).toMatchObject({ ok: true, value: { ca: null, verify: 'full' } })
})

const [FIRST = '', SECOND = ''] = rootCertificates
const loadCa = (ca: string): ReturnType<typeof loadTls> =>
  loadTls({ ca, certificate: null, key: null, serverName: null }, 0)

test('a CA bundle may be in UTF-16, indented, and joined without a line end', async () => {
  const file = path.join(temporaryFolder(), 'ca.pem')
  writeFileSync(file, `\uFEFF${(FIRST + SECOND).replaceAll('\n', '\r\n  ')}`, 'utf16le')
  expect(await loadCa(file)).toMatchObject({ value: { ca: `${FIRST}\n${SECOND}` } })
})

test('a damaged certificate of a bundle is named', async () => {
  expect(await loadCa(`${FIRST}\n${SECOND.slice(0, 200)}`)).toMatchObject({
    error: { message: 'The CA file entry 2 is not a certificate in PEM format.' },
  })
})
