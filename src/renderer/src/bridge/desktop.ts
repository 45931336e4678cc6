/** Returns the desktop API, or null in a browser. */
import { decodeText, fail, ok, t, textOf, type Result } from '#core/base'
import { DESKTOP_API, PORT_MESSAGE, type DesktopApi } from '#contract/desktop-api'
import { portChannel } from '#wire/channel'
import type { Connector } from '#wire/client'

export function desktopApi(): DesktopApi | null {
  const api = (window as unknown as Record<string, unknown>)[DESKTOP_API]
  return (api as DesktopApi | undefined) ?? null
}

/**
 * Requests a port to the console service from the main process. The port arrives in a message that the window posts to
 * itself.
 */
export function desktopConnector(api: DesktopApi): Connector {
  return (signal) =>
    new Promise((resolve) => {
      const done = (): void => {
        window.removeEventListener('message', onMessage)
        signal.removeEventListener('abort', onAbort)
      }
      const onAbort = (): void => {
        done()
        resolve(
          fail(
            'desktop-gone',
            t`The console service did not respond in time.`,
            t`The service restarts automatically. If it does not recover, restart Quorate.`,
          ),
        )
      }
      const onMessage = (event: MessageEvent<unknown>): void => {
        const [port] = event.ports
        if (event.source !== window || event.data !== PORT_MESSAGE || !port) return
        done()
        resolve(ok(portChannel(port)))
      }
      window.addEventListener('message', onMessage)
      signal.addEventListener('abort', onAbort)
      api.connect()
    })
}

const FILE_BYTES_MAX = 256 * 1024

/** Saves text or bytes to a file: through a save dialog on the desktop, as a download in a browser. */
export async function saveFile(
  suggestedName: string,
  content: string | Uint8Array,
): Promise<Result<{ readonly path: string | null }>> {
  const api = desktopApi()
  if (api) return api.saveFile(suggestedName, content)
  const address = URL.createObjectURL(new Blob([content as BlobPart]))
  const link = document.createElement('a')
  link.href = address
  link.download = suggestedName
  link.click()
  setTimeout(() => URL.revokeObjectURL(address), 10_000)
  return ok({ path: suggestedName })
}

/** Prompts for a text file and reads it; null if cancelled. A browser offers only files with these `extensions`. */
export async function openTextFile(
  title: string,
  extensions: readonly string[],
): Promise<Result<{ readonly name: string; readonly text: string } | null>> {
  const api = desktopApi()
  if (api) return api.openTextFile(title)
  const file = await chooseInBrowser(extensions)
  if (!file) return ok(null)
  if (file.size > FILE_BYTES_MAX)
    return fail('too-large', t`${file.name} is larger than the limit of 256 KiB.`, t`Choose a smaller text file.`)
  const bytes = await file.arrayBuffer().catch(() => null)
  if (bytes === null) return fail('read-failed', t`${file.name} could not be read.`)
  const text = decodeText(new Uint8Array(bytes), file.name)
  return text.ok
    ? ok({ name: file.name, text: text.value })
    : fail('read-failed', textOf(text.error, 'message'), textOf(text.error, 'hint'))
}

/** Null if cancelled. */
export function chooseInBrowser(extensions: readonly string[]): Promise<File | null> {
  return new Promise((resolve) => {
    const input = document.createElement('input')
    input.type = 'file'
    input.accept = extensions.join()
    input.addEventListener('cancel', () => resolve(null))
    input.addEventListener('change', () => resolve(input.files?.[0] ?? null))
    input.click()
  })
}
