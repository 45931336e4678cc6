; Adds `quorate` to a folder that Windows has on each user's PATH. From a batch file, the shell waits for the app.
!define QUORATE_COMMAND "$PROFILE\AppData\Local\Microsoft\WindowsApps\quorate.cmd"

!macro customInstall
  FileOpen $0 "${QUORATE_COMMAND}" w
  FileWrite $0 '@"$INSTDIR\Quorate.exe" %*$\r$\n'
  FileClose $0
!macroend

!macro customUnInstall
  Delete "${QUORATE_COMMAND}"
!macroend
