import { mkdirSync, mkdtempSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'

export const root = path.resolve(import.meta.dirname, '..', '..', '..')
const output = process.env['QUORATE_E2E_OUTPUT'] ?? path.join(root, 'test-results', 'e2e')

export const temporaryFolder = (name: string): string => mkdtempSync(path.join(os.tmpdir(), `quorate-${name}-`))

/** Where a picture that is kept as test output goes. */
export function screenshotPath(name: string): string {
  const folder = path.join(output, 'screenshots')
  mkdirSync(folder, { recursive: true })
  return path.join(folder, `${name}.png`)
}
