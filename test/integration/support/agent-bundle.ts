import path from 'node:path'
import { build, type InlineConfig } from 'vite'
import { plantedBugs } from '../../simulation/planted/plugin'

const root = path.resolve(import.meta.dirname, '../../..')

/** Bundles the node process with one of our planted bugs in it, into one file, and gives its path. */
export const buildPlantedAgent = (bug: string): Promise<string> =>
  bundle(path.join(root, 'out/test-agent-planted', bug), 'test/integration/support/planted-agent.ts', {
    define: { __BUG__: JSON.stringify(bug) },
    plugins: [plantedBugs()],
  })

/** What tries to get into a cluster without a key. */
export const buildStranger = async (): Promise<string> =>
  bundle(path.join(root, 'out/test-stranger'), 'test/integration/strangers/stranger.ts')

async function bundle(
  folder: string,
  entry: string,
  more: Pick<InlineConfig, 'define' | 'plugins'> = {},
): Promise<string> {
  await build({
    configFile: false,
    root,
    logLevel: 'error',
    ...more,
    ssr: { noExternal: true },
    build: {
      ssr: true,
      target: 'node20',
      outDir: folder,
      emptyOutDir: false,
      minify: false,
      rollupOptions: {
        input: { agent: path.join(root, entry) },
        output: { entryFileNames: '[name].mjs', format: 'es' },
      },
    },
  })
  return path.join(folder, 'agent.mjs')
}
