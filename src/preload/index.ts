import { contextBridge, ipcRenderer } from 'electron'
import { DESKTOP_API, DESKTOP_CHANNELS, PORT_MESSAGE } from '#contract/desktop-api'
import type { DesktopApi } from '#contract/desktop-api'

// A port cannot pass the context bridge; a window message of the page to itself carries it.
ipcRenderer.on(DESKTOP_CHANNELS.port, (event) => {
  window.postMessage(PORT_MESSAGE, window.location.origin, [...event.ports])
})

/**
 * A notification or a link may open the window: then its message comes before the page listens. Returns how the page
 * begins to listen.
 */
function heldBack<Values extends unknown[]>(
  channel: string,
  read: (...given: unknown[]) => Values | null,
): (listener: (...values: Values) => void) => void {
  let early: Values | null = null
  let hear = (...values: Values): void => void (early = values)
  ipcRenderer.on(channel, (_event, ...given: unknown[]) => {
    const values = read(...given)
    if (values) hear(...values)
  })
  return (listener) => {
    hear = listener
    if (early) listener(...early)
    early = null
  }
}

const api: DesktopApi = {
  platform: process.platform,
  saveFile: (suggestedName, content) => ipcRenderer.invoke(DESKTOP_CHANNELS.saveFile, { suggestedName, content }),
  openTextFile: (title) => ipcRenderer.invoke(DESKTOP_CHANNELS.openTextFile, { title }),
  openRecording: () => ipcRenderer.invoke(DESKTOP_CHANNELS.openRecording, {}),
  choosePath: (title, mode) => ipcRenderer.invoke(DESKTOP_CHANNELS.choosePath, { title, mode }),
  readLog: () => ipcRenderer.invoke(DESKTOP_CHANNELS.readLog, {}),
  startAtLogin: (isOn) => ipcRenderer.invoke(DESKTOP_CHANNELS.startAtLogin, { isOn }),
  connect: () => ipcRenderer.send(DESKTOP_CHANNELS.connect),
  onShowCluster: heldBack<[string, string | null]>(DESKTOP_CHANNELS.showCluster, (clusterId, incidentId) =>
    typeof clusterId === 'string' ? [clusterId, typeof incidentId === 'string' ? incidentId : null] : null,
  ),
  onOpenLink: heldBack<[string]>(DESKTOP_CHANNELS.openLink, (link) => (typeof link === 'string' ? [link] : null)),
  onOpenPage: heldBack<[string]>(DESKTOP_CHANNELS.openPage, (path) => (typeof path === 'string' ? [path] : null)),
}
contextBridge.exposeInMainWorld(DESKTOP_API, api)
