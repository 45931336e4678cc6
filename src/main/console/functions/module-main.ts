/**
 * The program that runs a function's module: MODULE ARGUMENT..., with the event on standard input. It is one file
 * without imports of packages, because it is also sent to SSH hosts.
 */
import { Console } from 'node:console'
import { readFileSync, writeSync } from 'node:fs'
import { Writable } from 'node:stream'
import { pathToFileURL } from 'node:url'

const [file = '', ...args] = process.argv.slice(2)

/** Synchronous, so that nothing is lost at the exit. */
function write(bytes: Buffer): void {
  for (let at = 0; at < bytes.length;)
    try {
      at += writeSync(1, bytes, at)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error
    }
}
const printer = new Console(new Writable({ write: (bytes: Buffer, _encoding, done) => done(void write(bytes)) }))
globalThis.console = printer

/** The last line is the reason of a failure. */
function exitWith(error: unknown): never {
  if (error instanceof Error) printer.log(error.stack)
  printer.log(error instanceof Error ? error.message : error)
  process.exit(1)
}
process.on('uncaughtException', exitWith).on('unhandledRejection', exitWith)
// Node's warnings about the module type of a .js file do not apply, because `load` takes both types.
process.removeAllListeners('warning').on('warning', ({ name, message }) => {
  if (!/^(To load an ES module|Module type of|Failed to load the ES module)/.test(message))
    printer.log(`${name}: ${message}`)
})

async function load(source: string): Promise<{ readonly default?: unknown }> {
  try {
    return (await import(pathToFileURL(file).href)) as object
  } catch (error) {
    // Outside a package of the type module, older versions of Node take every .js file for CommonJS.
    if (!(error instanceof SyntaxError) || !file.endsWith('.js')) throw error
    return (await import(`data:text/javascript,${encodeURIComponent(source)}`)) as object
  }
}

try {
  const source = readFileSync(file, 'utf8')
  process.argv = [process.execPath, file, ...args]
  const { default: handler } = await load(source)
  if (typeof handler !== 'function') exitWith(`${file} has no function as its default export.`)
  const result = await (handler as (...input: unknown[]) => unknown)(JSON.parse(readFileSync(0, 'utf8')), { args })
  if (result !== undefined) printer.log('%s', typeof result === 'string' ? result : JSON.stringify(result))
  process.exit()
} catch (error) {
  exitWith(error)
}
