// npm run bench -- <name> [options]: bundles bench/<name>.ts and the node process, then runs it with Node.
// A benchmark prints JSON on standard output and what it is doing on standard error.
// --against COMMIT also measures that commit, and prints ratios.
import './setup/supported-node.mjs'
import { spawn } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildBaseline } from './bench/baseline.mjs'
import { compareInTurn } from './bench/in-turn.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { preferCurrentEngines } from './setup/engines.mjs'
import { runStep } from './setup/failure.mjs'
import { useTemporaryKey } from './setup/test-key.mjs'

// Standard output belongs to the benchmark: its JSON is read by programs.
console.log = console.error
const root = path.resolve(fileURLToPath(import.meta.url), '../..')
const folder = path.join(root, 'bench')
const out = path.join(root, 'out/bench')
/** These measure both builds themselves, with bench/compare/builds.ts. */
const COMPARING = ['idle', 'start', 'window', 'observe', 'detection']
const [name, ...rest] = process.argv.slice(2).flatMap((each) => each.split(/(?<=^--against)=/))
const against = rest.includes('--against') ? (rest.splice(rest.indexOf('--against'), 2)[1] ?? '') : null
const names = existsSync(folder)
  ? readdirSync(folder).flatMap((file) => (/^[a-z-]+\.(ts|mjs)$/.test(file) ? [file.replace(/\.\w+$/, '')] : []))
  : []

if (name === undefined || !names.includes(name)) {
  console.error(`Which benchmark? npm run bench -- ${[...new Set(names)].sort().join(' | ')}`)
  process.exit(2)
}

const run = (file) => {
  const child = spawn(process.execPath, [file, ...rest], { stdio: 'inherit', cwd: root })
  child.once('exit', (code) => {
    process.exitCode = code ?? 1
  })
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal))
}

await runStep(async () => {
  await ensureDependencies()
  preferCurrentEngines()
  useTemporaryKey()
  if (against !== null) {
    const baseline = buildBaseline(against)
    if (!COMPARING.includes(name)) {
      process.stdout.write(`${JSON.stringify(compareInTurn(baseline, [name, ...rest]), null, 2)}\n`)
      return
    }
    process.env.QUORATE_BENCH_BASELINE = baseline
  }
  // A benchmark that brings its own way of running is run that way.
  if (existsSync(path.join(folder, `${name}.mjs`))) run(path.join(folder, `${name}.mjs`))
  else {
    const { build } = await import('vite')
    const bundle = (entry, source, noExternal, codeSplitting = false) =>
      build({
        configFile: false,
        root,
        logLevel: 'error',
        publicDir: false,
        ssr: { noExternal },
        build: {
          ssr: true,
          outDir: out,
          emptyOutDir: false,
          target: 'node26',
          minify: false,
          reportCompressedSize: false,
          rolldownOptions: {
            input: { [entry]: source },
            output: { format: 'es', entryFileNames: '[name].mjs', codeSplitting },
          },
        },
      })
    await bundle('agent', path.join(root, 'src/main/agent/main.ts'), true)
    await bundle('client-process', path.join(folder, 'commit/client-process.ts'), [])
    if (name === 'fleet') await bundle('console-process', path.join(folder, 'fleet/console-process.ts'), [])
    if (name === 'observe' || name === 'foresight') {
      // In chunks, so that the console loads the library of an engine only when it needs it, as the app does.
      await bundle('observe-console', path.join(folder, 'observe/console-process.ts'), [], true)
      await bundle('observe-members', path.join(folder, 'observe/members-process.ts'), [])
    }
    await bundle(name, path.join(folder, `${name}.ts`), [])
    run(path.join(out, `${name}.mjs`))
  }
})
