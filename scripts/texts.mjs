// npm run texts: adds new templates to the Chinese catalogues, and removes unused ones. Exit code 1 while any is empty.
import './setup/supported-node.mjs'
import { writeFileSync } from 'node:fs'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { inRoot } from './setup/places.mjs'

await runStep(async () => {
  await ensureDependencies()
  const { readCatalogues, updatedCatalogues } = await import('./texts/catalogues.mjs')
  const before = readCatalogues()
  for (const [file, catalogue] of updatedCatalogues(before)) {
    writeFileSync(inRoot(file), `${JSON.stringify(catalogue, null, 2)}\n`)
    // A reworded text can start from its former translation.
    for (const [key, chinese] of Object.entries(before.get(file)))
      if (!(key in catalogue)) console.log(`${file}: removed ${JSON.stringify(key)}: ${JSON.stringify(chinese)}`)
    for (const key of Object.keys(catalogue).filter((each) => catalogue[each] === '')) {
      console.log(`${file}: translate ${JSON.stringify(key)}`)
      process.exitCode = 1
    }
  }
})
