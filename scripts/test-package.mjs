// npm run test:package: builds the .deb, installs it, uses it as an ordinary user, and removes it. Also a part of
// test:full.
import './setup/supported-node.mjs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { runInForeground } from './setup/launch.mjs'
import { inRoot } from './setup/places.mjs'

await runStep(async () => {
  await ensureDependencies()
  const { canTestPackage, prepareBuild, prepareDesktop, prepareTests } = await import('./setup/steps.mjs')
  if (!canTestPackage(await prepareTests(), await prepareDesktop('tests'))) return
  await prepareBuild()
  process.exit(
    await runInForeground(
      process.execPath,
      [inRoot('node_modules', 'vitest', 'vitest.mjs'), 'run', '--project=package', '--reporter=verbose'],
      { cwd: inRoot(), isCommand: true },
    ),
  )
})
