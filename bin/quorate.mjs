#!/usr/bin/env node
// The `quorate` of the npm package and of a checkout. The package runs the bundles that were packed, and writes
// nothing into its own folder. Node 12 must be able to parse this file, so it has no top-level `await`, `?.` or `??`.
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

/** As in scripts/setup/supported-node.mjs. */
const MAJOR_MIN = 26
/** As in src/main/cli/exit-codes.ts. */
const FAILED = 6
const cli = new URL('../out/main/cli.js', import.meta.url)
/** npm never packs the lockfile. */
const isCheckout = existsSync(new URL('../package-lock.json', import.meta.url))

const words = process.argv.slice(2)
/** As in src/main/cli/main.ts: SIGHUP asks this command to read its files, which it has yet to do. */
const reloads = words[0] === 'serve' && words.some((word) => /^--(config|tls-cert)(=|$)/.test(word))

function runBundle() {
  if (existsSync(cli)) return import(cli.href)
  console.error('✗ This copy of Quorate was never built: npm packed it with ignore-scripts on.')
  console.error('  What to do: install it from git, or run npm pack, again with --ignore-scripts=false.')
  process.exit(FAILED)
}

/** Whether a checkout has to go through its script, which installs and builds. */
async function needsSetUp() {
  if (!isCheckout) return false
  // Under npx, that script also ends the command when npm is killed.
  if (process.env.npm_lifecycle_event !== undefined) return true
  const { isBuildVerified } = await import('../scripts/setup/build-inputs.mjs')
  return !isBuildVerified(fileURLToPath(new URL('..', import.meta.url)))
}

if (parseInt(process.versions.node, 10) < MAJOR_MIN) {
  console.error(
    `✗ Quorate needs Node ${MAJOR_MIN} or later, but this is Node ${process.versions.node}: install a newer one from https://nodejs.org.`,
  )
  process.exit(FAILED)
}
if (reloads) process.on('SIGHUP', () => {})
void needsSetUp().then((isNeeded) => (isNeeded ? import('../scripts/quorate.mjs') : runBundle()))
