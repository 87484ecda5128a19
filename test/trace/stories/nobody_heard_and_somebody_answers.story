# A node that hears no peer, as with a wrong key, asks the wire: somebody answers for the VIP, so it does not claim.
nodes 200 150
at 0s foreign answers
at 0s start B
at 5s holders
at 5s foreign silent
at 7s holders
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[  200.100] B vip0 claiming -> fault: no peer is heard, and a host answers for the VIP
[  400.100] B vip0 host ..:00: a host outside the cluster uses the address
= vip0:
[ 5350.500] B vip0 fault -> standby: retrying after a fault
[ 5350.500] B vip0 standby -> claiming: the VIP had no holder
[ 5500.600] B vip0 claiming -> holding: the VIP had no holder
[ 5500.600] B vip0 holder - -> B: the VIP had no holder
= vip0: B
