// npm's `prepare`: builds the bundles before npm packs this folder, for `npm pack` and for an install from git.
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { ensureNode } from './setup/node.mjs'

// npm also runs this after `npm ci` and `npm install` in the checkout, without this variable. Those build nothing.
if (process.env.npm_package_resolved === undefined) process.exit(0)
// Standard output belongs to npm, which prints the tarball's name there.
console.log = console.error

await runStep(async () => {
  await ensureDependencies()
  await ensureNode(import.meta.url)
  const { buildApp } = await import('./build.mjs')
  await buildApp()
})
