/** The desktop calls available to a page: files that the user selects, and start at login. */
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import path from 'node:path'
import { BrowserWindow, app, dialog } from 'electron'
import type { OpenDialogOptions, WebContents } from 'electron'
import { fail, ok, t, textOf } from '#core/base'
import { readBytes, readTextFile } from '../text-file'
import type { ErrorLog } from './error-log'
import type { DesktopHandlers } from './ipc'
import { startsAtLogin } from './login-item'

const TEXT_FILE_BYTES_MAX = 256 * 1024

function windowOf(sender: WebContents): BrowserWindow {
  const window = BrowserWindow.fromWebContents(sender)
  if (window === null) throw new Error('The page has no window.')
  return window
}

/** Linux's dialogs do not show hidden folders, such as the one with the SSH keys. */
function keysFolder(): string {
  const folder = path.join(app.getPath('home'), '.ssh')
  return existsSync(folder) ? folder : app.getPath('home')
}

/** Returns a dialog that opens where its last file was chosen. By itself, Electron always begins in Downloads. */
function fileChooser(firstFolder: () => string) {
  let lastFolder: string | undefined
  return async (sender: WebContents, options: OpenDialogOptions = {}): Promise<string | undefined> => {
    const defaultPath = lastFolder ?? firstFolder()
    const { filePaths } = await dialog.showOpenDialog(windowOf(sender), {
      properties: ['openFile'],
      defaultPath,
      ...options,
    })
    const [file] = filePaths
    if (file !== undefined) lastFolder = path.dirname(file)
    return file
  }
}

/** Returns a bare file name, without directories or characters that a file system or a user could misread. */
export const safeFileName = (name: string): string =>
  name.replace(/[^\p{L}\p{N} ._-]/gu, '-').replace(/^[.\s]+/, '') || 'quorate'

export function desktopCalls(log: ErrorLog, setStartsAtLogin: (isOn: boolean) => void): DesktopHandlers {
  const choosePath = fileChooser(keysFolder)
  const chooseRecording = fileChooser(() => app.getPath('downloads'))
  const chooseText = fileChooser(() => app.getPath('home'))
  return {
    'desktop.startAtLogin': ({ isOn }) => {
      if (isOn !== undefined) setStartsAtLogin(isOn)
      return Promise.resolve(ok(startsAtLogin()))
    },
    'desktop.readLog': async () => ok(log.readLatest()),
    'desktop.choosePath': async ({ title, mode }, sender) => {
      if (mode === 'open')
        return ok((await choosePath(sender, { title, properties: ['openFile', 'showHiddenFiles'] })) ?? null)
      const { filePath } = await dialog.showSaveDialog(windowOf(sender), { title, defaultPath: app.getPath('home') })
      return ok(filePath || null)
    },
    'desktop.saveFile': async ({ suggestedName, content }, sender) => {
      const defaultPath = path.join(app.getPath('downloads'), safeFileName(suggestedName))
      const { canceled, filePath } = await dialog.showSaveDialog(windowOf(sender), {
        defaultPath,
        properties: ['showOverwriteConfirmation'],
      })
      if (canceled || filePath === '') return ok({ path: null })
      try {
        await writeFile(filePath, content, { mode: 0o600 })
        return ok({ path: filePath })
      } catch (error) {
        log.write('file not saved', error)
        return fail(
          'write-failed',
          t`${filePath} could not be written.`,
          t`Choose another directory, or free some space.`,
        )
      }
    },
    'desktop.openRecording': async (_input, sender) => {
      // Its schemas would delay the start.
      const { RECORDING_LIMITS, RECORDING_TOO_LARGE } = await import('#contract/recordings')
      const file = await chooseRecording(sender)
      if (file === undefined) return ok(null)
      const name = path.basename(file)
      const read = await readBytes(file, { bytesMax: RECORDING_LIMITS.fileBytesMax, name, isRegular: true })
      if (read.ok) return ok({ name, content: read.value.toString('base64') })
      return read.error.code === 'too-large' ? RECORDING_TOO_LARGE : fail('read-failed', textOf(read.error, 'message'))
    },
    'desktop.openTextFile': async ({ title }, sender) => {
      const file = await chooseText(sender, { title })
      if (file === undefined) return ok(null)
      const name = path.basename(file)
      const text = await readTextFile(file, { bytesMax: TEXT_FILE_BYTES_MAX, name, isRegular: true })
      if (text.ok) return ok({ name, text: text.value })
      const { error } = text
      return fail(
        error.code === 'too-large' ? error.code : 'read-failed',
        textOf(error, 'message'),
        textOf(error, 'hint') ?? t`Choose another text file.`,
      )
    },
  }
}
