quorate
cluster
setup
db1
--yes
--operations
--canary
--script
