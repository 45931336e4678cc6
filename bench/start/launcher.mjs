// `--version` through the checkout's launcher, in turns with the bundle that it runs.
import { execFileSync } from 'node:child_process'
import { inRoot } from '../../scripts/setup/places.mjs'
import { judged, median, rounded } from './figures.mjs'

const SAMPLES_PER_RUN = 3
const LAUNCHER = inRoot('bin', 'quorate.mjs')
const BUNDLE = inRoot('out', 'main', 'cli.js')

function timeOf(node, file) {
  // As from a shell, not from an npm script.
  const env = { ...process.env, npm_lifecycle_event: undefined }
  const startedAtMs = performance.now()
  execFileSync(node, [file, '--version'], { env })
  return performance.now() - startedAtMs
}

function measureOn(node, runs, budgets) {
  // Builds, if that is due.
  timeOf(node, LAUNCHER)
  const samples = Array.from({ length: runs * SAMPLES_PER_RUN }, () => [timeOf(node, BUNDLE), timeOf(node, LAUNCHER)])
  const [bundleMs, launcherMs] = [0, 1].map((at) => rounded(median(samples.map((sample) => sample[at]))))
  return {
    node: execFileSync(node, ['--version'], { encoding: 'utf8' }).trim(),
    bundleMs,
    launcherMs,
    budgets: judged({ launcherRatio: launcherMs / bundleMs }, budgets),
  }
}

/** Also measures on the Node that runs npm: if that is old, the launcher has to start a second one. */
export function measureLauncher(runs, budgets) {
  const nodes = new Set([process.execPath, process.env.npm_node_execpath ?? process.execPath])
  return [...nodes].map((node) => measureOn(node, runs, budgets))
}
