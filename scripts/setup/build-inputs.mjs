// What the build reads, and whether out/ was built from it. Every command in a checkout loads this file, so it imports
// little.
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'

const INPUTS = [
  'src',
  // The window bundles the manual.
  'docs/guide',
  'docs/reference',
  'electron.vite.config.ts',
  'scripts/package/utility-programs.mjs',
  'package.json',
  'package-lock.json',
  'tsconfig.base.json',
  'tsconfig.web.json',
]
/** Set-up has to run again if one of these is removed or replaced. */
const RESULTS = ['out/stamp', 'out/main/cli.js', 'node_modules/.quorate-lockfile']
const VERIFIED = 'out/verified'
/** The coarsest timestamps of a file system. Two edits within this time may leave the same metadata. */
const TIMESTAMP_MS = 2_000
const MAY_BE_MISSING = { throwIfNoEntry: false }

function listFiles(root, entries) {
  const files = []
  const visit = (name) => {
    const stat = statSync(`${root}/${name}`, MAY_BE_MISSING)
    if (stat === undefined) return
    if (!stat.isDirectory()) {
      files.push({ name, size: stat.size, modifiedAtMs: stat.mtimeMs, changedAtMs: stat.ctimeMs })
      return
    }
    for (const child of readdirSync(`${root}/${name}`).sort())
      if (!child.endsWith('.test.ts')) visit(`${name}/${child}`)
  }
  entries.forEach(visit)
  return files
}

export const listInputs = (root) => listFiles(root, INPUTS)

/** The change time (ctime) also reveals an edit that restores the size and the modification time. */
function metadataOf(root, inputs) {
  const files = [...inputs, ...listFiles(root, RESULTS)]
  const numbers = new Float64Array(files.flatMap((file) => [file.size, file.modifiedAtMs, file.changedAtMs]))
  return Buffer.concat([Buffer.from(files.map(({ name }) => name).join('\0')), Buffer.from(numbers.buffer)])
}

/** Reads no source. False means only that the contents must be compared. */
export function isBuildVerified(root) {
  try {
    return readFileSync(`${root}/${VERIFIED}`).equals(metadataOf(root, listInputs(root)))
  } catch {
    return false
  }
}

/** Records that out/ was built from `inputs`, which were listed at `listedAtMs`, before their contents were read. */
export function markBuildVerified(root, inputs, listedAtMs) {
  if (inputs.some(({ changedAtMs }) => Math.abs(listedAtMs - changedAtMs) < TIMESTAMP_MS)) return
  try {
    writeFileSync(`${root}/${VERIFIED}`, metadataOf(root, inputs))
  } catch {
    // A read-only checkout compares the contents each time.
  }
}
