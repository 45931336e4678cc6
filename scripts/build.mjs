// npm run build [-- --force --without-window]: builds the app into out/, and does nothing where no input changed since
// the last build. --without-window leaves the window's page as it was, for work on the processes behind it.
import './setup/supported-node.mjs'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { SBOM, sbomOf } from './package/sbom.mjs'
import { isBuildVerified, listInputs, markBuildVerified } from './setup/build-inputs.mjs'
import { SetupFailure } from './setup/failure.mjs'
import { withLock } from './setup/lock.mjs'
import { root } from './setup/places.mjs'
import { say } from './setup/say.mjs'

const out = path.join(root, 'out')
const stampFile = path.join(out, 'stamp')

/** Names and contents of every input: times of change differ between a checkout and a copy of it. */
function inputsHash() {
  const hash = createHash('sha256')
  for (const { name } of listInputs(root))
    hash
      .update(name)
      .update('\0')
      .update(readFileSync(path.join(root, name)))
      .update('\0')
  return hash.digest('hex')
}

const readStamp = () =>
  existsSync(stampFile) && existsSync(path.join(out, 'main', 'cli.js')) ? readFileSync(stampFile, 'utf8') : ''

/** Compares metadata first, and contents only if that differs. */
function isUpToDate() {
  if (isBuildVerified(root)) return true
  const listedAtMs = Date.now()
  const inputs = listInputs(root)
  if (readStamp() !== inputsHash()) return false
  markBuildVerified(root, inputs, listedAtMs)
  return true
}

/** Builds beside the old output and swaps it in whole, so that a running app never sees half a build. */
async function buildInto(next) {
  const { build } = await import('electron-vite')
  const { bundleUtilityProgram, UTILITY_PROGRAMS } = await import('./package/utility-programs.mjs')
  // The bundler says "production" to this whole process; what runs after the build, tests above all, must not inherit
  // that.
  const environment = process.env.NODE_ENV
  // It reads the packages that must stay outside the bundle from the package.json of the working directory.
  const directory = process.cwd()
  process.chdir(root)
  try {
    // The bundler announces each chunk; only what goes wrong is of interest here.
    await build({ root, logLevel: 'warn', ignoreConfigWarning: true, build: { outDir: next } })
    for (const name of UTILITY_PROGRAMS) await bundleUtilityProgram(name, path.join(next, 'main'))
  } catch (error) {
    throw new SetupFailure(
      `The build failed. ${error.message}`,
      'mend the source that it names; the output of the last build is still in place.',
    )
  } finally {
    process.chdir(directory)
    if (environment === undefined) delete process.env.NODE_ENV
    else process.env.NODE_ENV = environment
  }
  mkdirSync(out, { recursive: true })
  for (const part of readdirSync(next)) {
    const target = path.join(out, part)
    const old = path.join(next, `${part}.old`)
    if (existsSync(target)) renameSync(target, old)
    renameSync(path.join(next, part), target)
  }
}

function writeSbom() {
  const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'))
  const files = ['main', 'renderer'].map((part) => path.join(out, part, 'licences.md')).filter(existsSync)
  const licences = files.map((file) => readFileSync(file, 'utf8')).join('\n')
  writeFileSync(path.join(out, 'main', SBOM), sbomOf(manifest, licences, manifest.dependencies))
}

export async function buildApp({ force = false, withoutWindow = false } = {}) {
  if (withoutWindow) process.env.QUORATE_BUILD_WITHOUT_WINDOW = '1'
  if (!force && isUpToDate()) return 'unchanged'
  return withLock('build', async () => {
    const hash = inputsHash()
    if (!force && readStamp() === hash) return 'unchanged'
    const startedAt = Date.now()
    say.step('Building the app')
    const next = path.join(root, 'out', `next-${process.pid}`)
    try {
      await buildInto(next)
      writeSbom()
    } finally {
      rmSync(next, { recursive: true, force: true })
    }
    // A build that left something out is not the build of these inputs.
    writeFileSync(stampFile, withoutWindow ? '' : hash)
    say.done(`Built in ${((Date.now() - startedAt) / 1000).toFixed(1)} s`)
    return 'built'
  })
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  process.chdir(fileURLToPath(new URL('..', import.meta.url)))
  const { runStep } = await import('./setup/failure.mjs')
  const { ensureDependencies } = await import('./setup/dependencies.mjs')
  await runStep(async () => {
    await ensureDependencies()
    if (
      (await buildApp({
        force: process.argv.includes('--force'),
        withoutWindow: process.argv.includes('--without-window'),
      })) === 'unchanged'
    )
      say.done('The build is up to date')
  })
}
