// The toolchain needs a newer Node than some systems have. On linux-x64 one comes with the dependencies; elsewhere it
// is fetched.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { SetupFailure } from './failure.mjs'
import { passSignal } from './launch.mjs'
import { fetchNode, NODE_BUILDS } from './node-builds.mjs'
import { inRoot } from './places.mjs'

const MAJOR_MIN = 24
const bundledNode = inRoot('node_modules', '.bin', 'node')

export const isNewEnough = () => Number(process.versions.node.split('.')[0]) >= MAJOR_MIN

/** Puts the project's commands first on the path, as npm run does. */
export function pathWithBin() {
  const bin = inRoot('node_modules', '.bin')
  const entries = (process.env.PATH ?? '').split(path.delimiter)
  return entries[0] === bin ? process.env.PATH : [bin, ...entries].join(path.delimiter)
}

/** Also puts it on the path, for the tools that scripts start. */
async function newerNode() {
  const system = `${process.platform}-${process.arch}`
  if (existsSync(bundledNode)) return bundledNode
  const node = system in NODE_BUILDS ? await fetchNode(NODE_BUILDS[system]) : null
  if (node === null || spawnSync(node, ['--version']).status !== 0)
    throw new SetupFailure(
      `Node ${process.versions.node} is too old; ${MAJOR_MIN} or newer is needed.`,
      `install Node ${MAJOR_MIN} (Quorate brings none that runs on this ${system}) and run the command again.`,
    )
  process.env.PATH = [path.dirname(node), process.env.PATH].join(path.delimiter)
  return node
}

/**
 * Returns false when this Node will do. Else runs the script of `moduleUrl` again under a newer one, never returns to
 * the caller's work, and ends with that run's exit code.
 */
export async function ensureNode(moduleUrl) {
  process.env.PATH = pathWithBin()
  if (isNewEnough()) return false
  const child = spawn(await newerNode(), [fileURLToPath(moduleUrl), ...process.argv.slice(2)], { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => passSignal(child, signal))
  child.on('exit', (code, signal) => process.exit(signal === null ? (code ?? 1) : 128 + os.constants.signals[signal]))
  return new Promise(() => {})
}
