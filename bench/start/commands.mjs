// Commands from their start to their exit, in turns with the same Electron, headless, with an empty entry script.
import { runnerImport } from 'vite'
import { inRoot } from '../../scripts/setup/places.mjs'
import { judged, median, rounded } from './figures.mjs'

/** Commands are short, so they get this many samples per run. */
const SAMPLES_PER_RUN = 3

async function timeOf(start) {
  const startedAtMs = performance.now()
  const { code, stdout, stderr } = await start().ended
  if (code !== 0) throw new Error(`A command exited with ${code}: ${stdout}${stderr}`)
  return performance.now() - startedAtMs
}

/** @param args the options that name the data folder of a running console */
export async function measureCommands({ trial, runs, emptyApp }, args, budgets) {
  const file = emptyApp('empty-entry.cjs')
  const { HEADLESS_SWITCHES } = (await runnerImport(inRoot('src', 'main', 'installed', 'index.ts'))).module
  const samples = []
  for (let run = 0; run < runs * SAMPLES_PER_RUN; run++)
    samples.push([
      await timeOf(() => trial.start(HEADLESS_SWITCHES, { file })),
      await timeOf(() => trial.start(['--version'])),
      await timeOf(() => trial.start(['status', ...args])),
    ])
  const [emptyMs, versionMs, statusMs] = [0, 1, 2].map((at) => rounded(median(samples.map((sample) => sample[at]))))
  const figures = { versionRatio: versionMs / emptyMs, statusRatio: statusMs / emptyMs }
  return { emptyMs, versionMs, statusMs, budgets: judged(figures, budgets) }
}
