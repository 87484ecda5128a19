# Mode quorum, five nodes: the holder is cut off with one other; it gives up before others take over,
# and gets it back when the partition has healed.
nodes 250 200 150 100 50
mode quorum
start A B C D E
run 12000
mark
say A and B are cut off from C, D and E
cut A C
cut A D
cut A E
cut B C
cut B D
cut B E
run 3000
holders
dual
gap
say the partition has healed
heal A C
heal A D
heal A E
heal B C
heal B D
heal B E
run 3000
holders
dual
gap
----
[    0.597] B vip0 standby -> claiming: the VIP had no holder
[    0.606] D vip0 standby -> claiming: the VIP had no holder
[    0.653] E vip0 standby -> claiming: the VIP had no holder
[    0.670] C vip0 standby -> claiming: the VIP had no holder
[    0.732] D vip0 claiming -> standby: another node is elected
[    0.734] E vip0 claiming -> standby: another node is elected
[    0.770] C vip0 claiming -> standby: another node is elected
[    0.770] A vip0 standby -> claiming: the VIP had no holder
[    0.963] B vip0 claiming -> standby: another node is elected
[10001.339] A vip0 claiming -> holding: the VIP had no holder
[10001.339] A vip0 holder - -> A: the VIP had no holder
[10001.466] D vip0 holder - -> A: heartbeat received
[10001.516] E vip0 holder - -> A: heartbeat received
[10001.570] B vip0 holder - -> A: heartbeat received
[10001.632] C vip0 holder - -> A: heartbeat received
# A and B are cut off from C, D and E
[12071.467] C vip0 standby -> claiming (A): the holder stopped responding
[12091.675] A vip0 holding -> releasing: the quorum was lost
[12091.735] A vip0 releasing -> standby: the quorum was lost
[12091.735] A vip0 standby -> claiming: the VIP had no holder
[12152.586] C vip0 claiming -> holding (A): the holder stopped responding
[12152.586] C vip0 holder A -> C: the holder stopped responding
[12152.852] D vip0 holder A -> C: the holder stopped responding
[12167.793] E vip0 holder A -> C: the holder stopped responding
[12241.735] A vip0 claiming -> standby: no majority voted for this node
[12242.068] B vip0 standby -> claiming (A): the VIP had no holder
[12392.068] B vip0 claiming -> standby: no majority voted for this node
[12492.068] B vip0 holder A -> -: the holder handed the VIP over
[12492.407] A vip0 holder A -> -: no majority voted for this node
= vip0: C
= two holders for 0.000 ms
= no holder for 60.851 ms at most
# the partition has healed
[15042.340] A vip0 standby -> claiming: this node outranks the holder
[15042.340] A vip0 holder - -> C: the VIP had no holder
[15042.578] B vip0 holder - -> C: the VIP had no holder
[15042.585] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[15042.645] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[15042.974] A vip0 claiming -> holding (C): this node outranks the holder
[15042.974] A vip0 holder C -> A: the holder handed the VIP over
[15043.131] C vip0 holder C -> A: a higher-ranked node claims the VIP
[15043.155] B vip0 holder C -> A: the holder handed the VIP over
[15043.213] D vip0 holder C -> A: the holder handed the VIP over
[15043.308] E vip0 holder C -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms
= no holder for 60.851 ms at most
