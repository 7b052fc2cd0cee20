package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the cleanup of a template, an object stored in the control cluster, before it is applied to
 * a member.
 */
class TemplateSanitizerTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    status and server metadata | {'kind':'X','metadata':{'name':'a','uid':'u','resourceVersion':'7','generation':2,'creationTimestamp':'t','managedFields':[]},'status':{'x':1}} | {'kind':'X','metadata':{'name':'a'}}
                    kubectl's own annotation | {'kind':'X','metadata':{'annotations':{'kubectl.kubernetes.io/last-applied-configuration':'{}','mine':'yes'}}} | {'kind':'X','metadata':{'annotations':{'mine':'yes'}}}
                    keeps cluster IPs and node ports | {'kind':'Service','metadata':{},'spec':{'clusterIP':'10.0.0.1','clusterIPs':['10.0.0.1'],'ports':[{'port':80,'nodePort':30080}]}} | {'kind':'Service','metadata':{},'spec':{'clusterIP':'10.0.0.1','clusterIPs':['10.0.0.1'],'ports':[{'port':80,'nodePort':30080}]}}
                    the control cluster's own cluster IP | {'kind':'Service','metadata':{},'spec':{'clusterIP':'244.17.209.42','clusterIPs':['244.17.209.42']}} | {'kind':'Service','metadata':{},'spec':{}}
                    keeps a headless Service headless | {'kind':'Service','metadata':{},'spec':{'clusterIP':'None'}} | {'kind':'Service','metadata':{},'spec':{'clusterIP':'None'}}
                    keeps a claim's volume name | {'kind':'PersistentVolumeClaim','metadata':{},'spec':{'volumeName':'pv-1','storageClassName':'fast'}} | {'kind':'PersistentVolumeClaim','metadata':{},'spec':{'volumeName':'pv-1','storageClassName':'fast'}}
                    a job's TTL, its selector and the labels for it | {'kind':'Job','metadata':{},'spec':{'ttlSecondsAfterFinished':1,'selector':{'a':'b'},'template':{'metadata':{'labels':{'job-name':'j','app':'x'}}}}} | {'kind':'Job','metadata':{},'spec':{'template':{'metadata':{'labels':{'app':'x'}}}}}
                    the rules that the control cluster aggregated | {'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRole','aggregationRule':{},'rules':[{}]} | {'apiVersion':'rbac.authorization.k8s.io/v1','kind':'ClusterRole','aggregationRule':{}}
                    keeps a manual selector | {'kind':'Job','metadata':{},'spec':{'manualSelector':true,'selector':{'a':'b'}}} | {'kind':'Job','metadata':{},'spec':{'manualSelector':true,'selector':{'a':'b'}}}
                    """)
    void removesServerManagedFields(String description, String template, String expected) {
        assertThat(TemplateSanitizer.sanitize(json(template)))
                .as(description)
                .isEqualTo(json(expected));
    }

    /**
     * A template must not pose as an object that Portolan generates, or consent on the member's
     * behalf to the takeover of an existing object.
     */
    @Test
    void removesDerivedLabelAndAdoptionAnnotation() {
        assertThat(
                        TemplateSanitizer.sanitize(
                                json(
                                        "{'metadata':{'labels':{'portolan.dev/derived':'import'},"
                                                + "'annotations':{'portolan.dev/adopt':'true'}}}")))
                .isEqualTo(json("{'metadata':{}}"));
    }

    @Test
    void convertsSecretStringDataToData() {
        assertThat(
                        TemplateSanitizer.sanitize(
                                json(
                                        "{'kind':'Secret','metadata':{},'data':{'a':'YQ=='},'stringData':{'b':'b'}}")))
                .isEqualTo(json("{'kind':'Secret','metadata':{},'data':{'a':'YQ==','b':'Yg=='}}"));
    }
}
