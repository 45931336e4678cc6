// MongoDB's shell, from its makers' npm package, for the stand-in of the official image.
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import path from 'node:path'
import { cacheDirectory } from './places.mjs'
import { run } from './run.mjs'
import { say, withProgress } from './say.mjs'

const VERSION = '2.12.0'
const folder = () => path.join(cacheDirectory(), `mongosh-${VERSION}`)

/** The folder that has its `node_modules`; null if it is not installed. */
export const mongoshFolder = () => (existsSync(folder()) ? folder() : null)

export async function ensureMongosh() {
  if (mongoshFolder() !== null) return
  const cwd = mkdtempSync(`${folder()}-`)
  const install = ['install', '--prefix=.', '--ignore-scripts', '--no-audit', '--no-fund', `mongosh@${VERSION}`]
  const { code, text } = await withProgress(`Installing mongosh ${VERSION}`, () => run('npm', install, { cwd }))
  if (code === 0) renameSync(cwd, folder())
  else say.note(`mongosh was not installed: ${text.trim().split('\n').at(-1)}`)
  rmSync(cwd, { recursive: true, force: true })
}
