// npm run package [-- deb tar.gz rpm AppImage dmg nsis dir] [--fast] [--output DIR]: packages for this system, in
// dist/. A .deb and a .tar.gz need no download but the official Electron. --fast saves the time of compression.
import './setup/supported-node.mjs'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep, SetupFailure } from './setup/failure.mjs'
import { NEEDS, requireNeeds } from './setup/packages.mjs'
import { inRoot } from './setup/places.mjs'
import { say } from './setup/say.mjs'

const MEGABYTES_MAX = { '.deb': 100 }
/** What the package's test and the benchmarks build. */
const TRIAL_TARGETS = ['deb', 'dir']

function readOptions({ usual, others }) {
  const known = [...usual, ...others]
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { fast: { type: 'boolean', default: false }, output: { type: 'string', default: inRoot('dist') } },
    })
    const unknown = positionals.find((target) => !known.includes(target))
    if (unknown !== undefined) throw new Error(`This system builds no ${unknown}.`)
    const targets = positionals.length > 0 ? positionals : usual
    const isTrial = process.env.QUORATE_TRIAL_PACKAGE === '1'
    if (isTrial && !targets.every((target) => TRIAL_TARGETS.includes(target)))
      throw new Error(`With QUORATE_TRIAL_PACKAGE, only ${TRIAL_TARGETS.join(' and ')} are built.`)
    return { targets, isTrial, isFast: values.fast, output: path.resolve(process.env.INIT_CWD ?? '', values.output) }
  } catch (error) {
    throw new SetupFailure(error.message, `npm run package -- [${known.join(' ')}] [--fast] [--output DIR]`)
  }
}

/** electron-builder would download 7-Zip for this. */
function archive(unpacked, name, isFast) {
  const file = path.join(unpacked, '..', `${name}.tar.gz`)
  execFileSync('tar', [
    '-c',
    '-I',
    isFast ? 'gzip -1' : 'gzip',
    '-f',
    file,
    '--owner=0',
    '--group=0',
    '--mode=go=rX',
    `--transform=s,^\\.,${name},`,
    '-C',
    unpacked,
    '.',
  ])
  return file
}

/** Returns the files that were made. */
async function pack({ targets, ...options }) {
  const [{ build, Platform }, { configuration }, { manifest, stage }] = await Promise.all([
    import('electron-builder'),
    import('./package/configuration.mjs'),
    import('./package/stage.mjs'),
  ])
  await stage(options.staged, options.electron)
  // A machine that builds an rpm has fpm itself.
  if (!targets.includes('rpm')) process.env.CUSTOM_FPM_PATH ??= inRoot('scripts', 'package', 'fpm.mjs')
  const files = await build({
    projectDir: path.join(options.staged, 'app'),
    config: configuration(options),
    publish: 'never',
    targets: Platform.current().createTarget(targets.map((target) => (target === 'tar.gz' ? 'dir' : target))),
  }).catch((error) => {
    throw error instanceof SetupFailure
      ? error
      : new SetupFailure(
          `electron-builder failed: ${error.message}`,
          'mend what it names. Only deb, tar.gz and dir need no downloaded tools.',
        )
  })
  if (process.platform !== 'linux') return files
  const unpacked = path.join(
    options.output,
    process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`,
  )
  if (targets.includes('tar.gz'))
    files.push(archive(unpacked, `quorate-${manifest.version}-linux-${process.arch}`, options.isFast))
  return files
}

await runStep(async () => {
  await ensureDependencies()
  const [{ prepareBuild, prepareDesktop }, { TARGETS }] = await Promise.all([
    import('./setup/steps.mjs'),
    import('./package/configuration.mjs'),
  ])
  const options = readOptions(TARGETS[process.platform])
  if (options.targets.includes('deb')) await requireNeeds(NEEDS.deb, 'A .deb')
  const electron = await prepareDesktop('never')
  if (electron.origin === 'registry' && !options.isTrial)
    throw new SetupFailure(
      "ELECTRON_OVERRIDE_DIST_PATH names the Electron from a third party's package, which no package for users may contain.",
      'unset it, and build where Electron can be downloaded; or point it to an unpacked official Electron.',
    )
  await prepareBuild()
  process.umask(0o022)
  const staged = mkdtempSync(path.join(os.tmpdir(), 'quorate-stage-'))
  const files = await pack({ ...options, electron, staged }).finally(() =>
    rmSync(staged, { recursive: true, force: true }),
  )
  for (const file of files) {
    const [megabytes, most] = [
      statSync(file).size / 1e6,
      options.isFast ? undefined : MEGABYTES_MAX[path.extname(file)],
    ]
    say[megabytes > most ? 'note' : 'done'](
      `${file}: ${megabytes.toFixed(1)} MB${most === undefined ? '' : `, budget ${most}`}`,
    )
  }
})
