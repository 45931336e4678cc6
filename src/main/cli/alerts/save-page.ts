import { writeFile } from 'node:fs/promises'
import path from 'node:path'
import { messageOutcome, abort, type Outcome } from '../outcome'

/** Writes a report, and adds its `file` to the document of `--json`. */
export function savePage(name: string, text: string, document: object): Promise<Outcome> {
  const file = path.resolve(name)
  return writeFile(file, text).then(
    () => messageOutcome(`The report was saved to ${file}.`, { ...document, file }),
    ({ code = 'unknown' }: NodeJS.ErrnoException) =>
      abort(
        'write-failed',
        `${file} could not be written (${code}).`,
        'Check that its directory exists and is writable.',
      ),
  )
}
