/** Archives and folders are read in the window, under its content security policy, and can be corrected. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js'
import { packTar } from 'modern-tar'
import { COMPRESSED, LINES } from '#log-reader/compressed.fixture'
import { expect, openQuorate, test } from './support'
import { dropFile, inBothThemes } from './support/story'

const PATRONI = '2026-03-01 20:00:05,000 INFO: no action. I am (pg1), the leader with the lock'

async function bundle(): Promise<Buffer> {
  // Stored as it is, the inner gzip file looks like another member of the outer one.
  const files = [...Object.values(COMPRESSED), gzipSync(LINES.join('\n'))].map((body, at) => ({
    header: { name: `db${at + 1}/postgresql.log`, size: body.length },
    body,
  }))
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false })
  await writer.add('logs.tar.gz', new Uint8ArrayReader(gzipSync(await packTar(files), { level: 0 })))
  await writer.add('pg1.log', new Uint8ArrayReader(Buffer.from(PATRONI)))
  await writer.add('secret.log', new Uint8ArrayReader(Buffer.from(PATRONI)), { password: 'x', zipCrypto: true })
  return Buffer.from(await writer.close())
}

test('a bundle is read, and its members and zones can be corrected', async ({ transport }) => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-bundle-'))
  const quorate = await openQuorate({ transport, firstCluster: false })
  const { page } = quorate
  const dialog = page.getByRole('dialog')
  const openDialog = async (shown: string): Promise<void> => {
    await expect(page.getByRole('main')).toContainText(shown)
    await page.getByRole('button', { name: 'Files and time zones…' }).press('Enter')
  }
  try {
    await dropFile(page, 'bundle.zip', await bundle())
    await openDialog('secret.log was skipped')
    await expect(dialog.getByRole('textbox')).toHaveCount(5)
    await inBothThemes(page, 'log-files-dialog')
    await dialog.getByLabel('Member of bundle.zip/pg1.log').fill('alpha')
    await dialog.getByLabel('Time zone of bundle.zip/pg1.log').selectOption({ label: 'Asia/Shanghai' })
    await dialog.getByRole('button', { name: 'Apply' }).click()
    await openDialog('alpha')
    await expect(dialog.getByLabel('Time zone of').locator('option:checked')).toHaveText('Asia/Shanghai')
    await dialog.getByRole('button', { name: 'Cancel' }).click()

    const many = `${LINES.join('\n')}\n`.repeat(500)
    await dropFile(page, 'joined.log.gz', Buffer.concat([gzipSync(many), gzipSync(''), gzipSync(many)]))
    await expect(page.getByRole('main')).toContainText(`joined · Lines: ${(1_000 * LINES.length).toLocaleString('en')}`)

    for (const member of ['east', 'west']) {
      mkdirSync(path.join(folder, member))
      writeFileSync(path.join(folder, member, 'postgresql.log'), LINES.join('\n').replaceAll('line', member))
    }
    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Choose a folder…' }).press('Enter')
    await (await chooser).setFiles(folder)
    await expect(page.getByRole('main')).toContainText(/east[^]*west|west[^]*east/)
  } finally {
    await quorate.close()
    rmSync(folder, { recursive: true })
  }
})
