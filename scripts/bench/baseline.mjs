// Builds of other commits, for `npm run bench -- NAME --against COMMIT`.
import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import path from 'node:path'
import { SetupFailure } from '../setup/failure.mjs'
import { cacheDirectory, inRoot, root } from '../setup/places.mjs'

/** With this checkout's lockfile, the other commit's scripts install nothing through the link. */
function shareDependencies(directory) {
  const link = path.join(directory, `node_modules-${process.pid}`)
  symlinkSync(inRoot('node_modules'), link)
  renameSync(link, path.join(directory, 'node_modules'))
  copyFileSync(inRoot('package-lock.json'), path.join(directory, 'package-lock.json'))
}

/** Writes the files of a commit to `directory`, unless that exists, and gives it today's dependencies. */
export function checkOut(commit, directory) {
  if (!existsSync(directory)) {
    mkdirSync(path.dirname(directory), { recursive: true })
    const partial = mkdtempSync(`${directory}-`)
    try {
      execFileSync('git', ['archive', '--prefix=files/', '-o', path.join(partial, 'tar'), commit], { cwd: root })
      execFileSync('tar', ['-xf', 'tar'], { cwd: partial })
      if (!existsSync(directory)) renameSync(path.join(partial, 'files'), directory)
    } finally {
      rmSync(partial, { recursive: true })
    }
  }
  shareDependencies(directory)
}

/** Returns the folder of the built commit. All clones of a user share it. */
export function buildBaseline(revision) {
  const parsed = spawnSync('git', ['rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`], { cwd: root })
  if (parsed.status !== 0)
    throw new SetupFailure(`There is no commit "${revision}".`, 'give --against a commit, tag or branch of this clone.')
  const commit = String(parsed.stdout).trim()
  const directory = path.join(cacheDirectory(), 'baselines', commit)
  checkOut(commit, directory)
  // Clones with different lockfiles would otherwise build it in turn, under each other's benchmarks.
  if (existsSync(path.join(directory, 'out', 'stamp'))) return directory
  if (spawnSync(process.execPath, ['scripts/build.mjs'], { cwd: directory, stdio: ['ignore', 2, 2] }).status !== 0)
    throw new SetupFailure(`${revision} does not build with today's dependencies.`, 'choose a later commit.')
  return directory
}
