// npm start. The rest is imported after the check, since Node before 18 fails on it before running any of it.
import './setup/supported-node.mjs'

void import('./start/main.mjs')
