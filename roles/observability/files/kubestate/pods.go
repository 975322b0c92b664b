package main

import (
	"slices"
	"strconv"
)

const none = "<none>"

func describePod(to page, pod *pod) {
	of := labels("").with("namespace", pod.Namespace, "pod", pod.Name, "uid", pod.UID)
	kind, name := none, none
	if index := slices.IndexFunc(pod.OwnerReferences, func(one owner) bool { return one.Controller }); index >= 0 {
		kind, name = pod.OwnerReferences[index].Kind, pod.OwnerReferences[index].Name
	}
	to.flag("kube_pod_info", of.with(
		"host_ip", pod.Status.HostIP, "pod_ip", pod.Status.PodIP, "node", pod.Spec.NodeName, "created_by_kind", kind, "created_by_name", name,
		"priority_class", pod.Spec.PriorityClassName, "host_network", strconv.FormatBool(pod.Spec.HostNetwork),
	), true)
	describeOwners(to, "kube_pod_owner", of, pod.OwnerReferences, none)
	choice(to, "kube_pod_status_phase", of, "phase", pod.Status.Phase, "Pending", "Running", "Succeeded", "Failed", "Unknown")
	for _, one := range pod.Status.Conditions {
		switch one.Type {
		case "Ready":
			to.condition("kube_pod_status_ready", of, "condition", one.Status)
		case "PodScheduled":
			to.condition("kube_pod_status_scheduled", of, "condition", one.Status)
			if one.Status == "False" {
				to.flag("kube_pod_status_unschedulable", of, true)
			}
		}
	}
	for _, one := range pod.Spec.Containers {
		container := of.with("container", one.Name, "node", pod.Spec.NodeName)
		to.resources("kube_pod_container_resource_requests", container, one.Resources.Requests)
		to.resources("kube_pod_container_resource_limits", container, one.Resources.Limits)
	}
	describeContainers(to, "kube_pod_container", of, pod.Status.ContainerStatuses)
	describeContainers(to, "kube_pod_init_container", of, pod.Status.InitContainerStatuses)
	describeBackupPod(to, pod)
}

func describeContainers(to page, prefix string, of labels, containers []containerStatus) {
	for _, one := range containers {
		container := of.with("container", one.Name)
		to.flag(prefix+"_info", container.with("image", one.Image, "image_id", one.ImageID, "container_id", one.ContainerID), true)
		to.count(prefix+"_status_restarts_total", container, one.RestartCount)
		to.flag(prefix+"_status_ready", container, one.Ready)
		to.flag(prefix+"_status_running", container, one.State.Running != nil)
		if waiting := one.State.Waiting; waiting != nil {
			to.flag(prefix+"_status_waiting_reason", container.with("reason", waiting.Reason), true)
		}
		if ended := one.State.Terminated; ended != nil {
			to.flag(prefix+"_status_terminated_reason", container.with("reason", ended.Reason), true)
		}
		if ended := one.LastState.Terminated; ended != nil {
			to.flag(prefix+"_status_last_terminated_reason", container.with("reason", ended.Reason), true)
		}
	}
}

// describeOwners writes absent in place of the owner of an object that has none.
func describeOwners(to page, metric string, of labels, owners []owner, absent string) {
	for _, owner := range owners {
		to.flag(metric, of.with("owner_kind", owner.Kind, "owner_name", owner.Name, "owner_is_controller", strconv.FormatBool(owner.Controller)), true)
	}
	if len(owners) == 0 {
		to.flag(metric, of.with("owner_kind", absent, "owner_name", absent, "owner_is_controller", absent), true)
	}
}
