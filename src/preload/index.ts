import { contextBridge, ipcRenderer } from 'electron'
import { DESKTOP_API, DESKTOP_CHANNELS, PORT_MESSAGE } from '../contract/desktop-api'
import type { DesktopApi } from '../contract/desktop-api'

// A port cannot pass the context bridge; a window message of the page to itself carries it.
ipcRenderer.on(DESKTOP_CHANNELS.port, (event) => {
  window.postMessage(PORT_MESSAGE, window.location.origin, [...event.ports])
})

type Listener = Parameters<DesktopApi['onShowCluster']>[0]
/** A notification may open the window: then its click comes before the page listens. */
let early: Parameters<Listener> | null = null
let showCluster: Listener = (...target) => void (early = target)
ipcRenderer.on(DESKTOP_CHANNELS.showCluster, (_event, clusterId: unknown, incidentId: unknown) => {
  if (typeof clusterId === 'string') showCluster(clusterId, typeof incidentId === 'string' ? incidentId : null)
})

const api: DesktopApi = {
  platform: process.platform,
  saveFile: (suggestedName, content) => ipcRenderer.invoke(DESKTOP_CHANNELS.saveFile, { suggestedName, content }),
  openTextFile: (title) => ipcRenderer.invoke(DESKTOP_CHANNELS.openTextFile, { title }),
  connect: () => ipcRenderer.send(DESKTOP_CHANNELS.connect),
  onShowCluster: (listener) => {
    showCluster = listener
    if (early) listener(...early)
    early = null
  },
}
contextBridge.exposeInMainWorld(DESKTOP_API, api)
