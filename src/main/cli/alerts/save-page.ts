import { writeFile } from 'node:fs/promises'
import path from 'node:path'
import { fail, type Result } from '#core/base'
import type { Outcome } from '../outcome'
import { messageOutcome } from './history-access'

/** Writes an HTML report, and adds its `file` to the document of `--json`. */
export function savePage(name: string, html: string, document: object): Promise<Result<Outcome>> {
  const file = path.resolve(name)
  return writeFile(file, html).then(
    () => messageOutcome(`The report is in ${file}.`, { ...document, file }),
    ({ code = 'unknown' }: NodeJS.ErrnoException) =>
      fail(
        'write-failed',
        `${file} could not be written (${code}).`,
        'Check that its directory exists and is writable.',
      ),
  )
}
