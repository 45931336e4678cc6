/** Binds pages to the main process. This is the only place that listens on IPC channels. */
import { ipcMain } from 'electron'
import type { WebContents } from 'electron'
import { desktopContract } from '#contract/desktop'
import type { DesktopContract } from '#contract/desktop'
import type { CodeOf, InputOf, OutputOf } from '#contract/define'
import { DESKTOP_CHANNELS } from '#contract/desktop-api'
import type { Result } from '#core/base'
import type { ErrorLog } from './error-log'
import { withCallValidation } from './validate-call'
import type { CallHandler } from './validate-call'
import { senderRejectionReason } from './sender'

export type DesktopHandlers = {
  readonly [Name in keyof DesktopContract]: (
    input: InputOf<DesktopContract[Name]>,
    sender: WebContents,
  ) => Promise<Result<OutputOf<DesktopContract[Name]>, CodeOf<DesktopContract[Name]>>>
}

/** @param connect gives a page its end of a connection to the console service */
export function bindDesktop(handlers: DesktopHandlers, connect: (sender: WebContents) => void, log: ErrorLog): void {
  for (const name of Object.keys(desktopContract) as (keyof DesktopContract)[]) {
    // Each schema validates the input of the handler of the same name, which the union of handler types cannot express.
    ipcMain.handle(name, withCallValidation(name, handlers[name] as CallHandler, log))
  }
  ipcMain.on(DESKTOP_CHANNELS.connect, (event) => {
    const problem = senderRejectionReason(event.senderFrame)
    if (problem === null) connect(event.sender)
    else log.write('connection refused', problem)
  })
}
