import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { editScript, type LineEdit } from './file-line'

function fileWith(content: string | null) {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-line-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = path.join(folder, "it's a.conf")
  if (content !== null) writeFileSync(file, content, { mode: 0o640 })
  function edit(line: string | null, more: Partial<LineEdit> = {}): string | null {
    execFileSync('sh', ['-c', editScript({ file, pattern: '^hz ', line, ...more })], { stdio: 'pipe' })
    return existsSync(file) ? readFileSync(file, 'utf8') : null
  }
  return { file, edit }
}

test.runIf(process.platform === 'linux')('only the last line changes, and the file stays the same file', () => {
  const { file, edit } = fileWith('hz 1\n# é \\n $x\nHZ 200\n\nport 1\n')
  const { ino, mode } = statSync(file)
  expect(edit('hz 3')).toBe('hz 1\n# é \\n $x\nhz 3\n\nport 1\n')
  expect(edit('hz "\\&$(x)"')).toBe('hz 1\n# é \\n $x\nhz "\\&$(x)"\n\nport 1\n')
  expect(statSync(file)).toMatchObject({ ino, mode })
})

test.runIf(process.platform === 'linux')('an added line and its header are added once, and removed again', () => {
  const { edit } = fileWith('port 1')
  for (const _ of [1, 2]) expect(edit('hz 3', { header: '[a]' })).toBe('port 1\n[a]\nhz 3\n')
  for (const _ of [1, 2]) expect(edit(null, { header: '[a]' })).toBe('port 1\n')
})

test.runIf(process.platform === 'linux')('only a file of its own is created and removed', () => {
  const { file, edit } = fileWith(null)
  expect(() => edit('hz 3')).toThrow('does not exist')
  expect(edit('hz 3', { isOwnFile: true })).toBe('hz 3\n')
  expect(statSync(file).mode & 0o777).toBe(0o644)
  expect(edit(null, { isOwnFile: true })).toBeNull()
})
