/** The application menu: the standard items and zoom. The console's own commands are in its command palette. */
import { Menu, app } from 'electron'
import type { MenuItemConstructorOptions } from 'electron'
import type { DesktopMessages } from './messages'

export function setMenu(messages: DesktopMessages): void {
  const developer: MenuItemConstructorOptions[] = app.isPackaged
    ? []
    : [
        { type: 'separator' },
        { role: 'reload', label: messages.reload },
        { role: 'toggleDevTools', label: messages.developerTools },
      ]
  const template: MenuItemConstructorOptions[] = [
    ...(process.platform === 'darwin' ? [{ role: 'appMenu' } as const] : []),
    {
      label: messages.file,
      submenu: [
        { role: 'close', label: messages.close },
        ...(process.platform === 'darwin' ? [] : [{ role: 'quit', label: messages.quit } as const]),
      ],
    },
    {
      label: messages.edit,
      submenu: [
        { role: 'undo', label: messages.undo },
        { role: 'redo', label: messages.redo },
        { type: 'separator' },
        { role: 'cut', label: messages.cut },
        { role: 'copy', label: messages.copy },
        { role: 'paste', label: messages.paste },
        { role: 'selectAll', label: messages.selectAll },
      ],
    },
    {
      label: messages.view,
      submenu: [
        { role: 'resetZoom', label: messages.zoomReset },
        { role: 'zoomIn', label: messages.zoomIn },
        { role: 'zoomOut', label: messages.zoomOut },
        { type: 'separator' },
        { role: 'togglefullscreen', label: messages.fullScreen },
        ...developer,
      ],
    },
    { label: messages.window, submenu: [{ role: 'minimize', label: messages.minimize }] },
  ]
  Menu.setApplicationMenu(Menu.buildFromTemplate(template))
}
