export { openDocument, replaceFile, UnreadableFile } from './document'
export { openDataDirectory, type DataDirectory, type DataDirectoryCode } from './data-directory'
export { READ_ONLY_HOLDER, COMMAND_HOLDER } from './lock'
